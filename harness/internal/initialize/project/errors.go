package project

import "fmt"

// NeedsInput is an error that the user must resolve, usually by adding or correcting a flag. Its message includes the
// remedy. The command prints it, and exits with status 2.
type NeedsInput struct{ Reason error }

func (n NeedsInput) Error() string { return n.Reason.Error() }

// NeedsInputf returns a NeedsInput error with a formatted message.
func NeedsInputf(format string, arguments ...any) error {
	return NeedsInput{Reason: fmt.Errorf(format, arguments...)}
}
