package project

import "fmt"

// NeedsInput is an error that the user must resolve, usually by adding or correcting a flag. The command prints its
// message and exits with status 2.
type NeedsInput struct {
	Reason error
	// Job names the job whose fault-free run failed, if any. AffectsAllJobs is true if the failure needs no job.
	Job            string
	AffectsAllJobs bool
}

// Error returns the message, which includes the remedy.
func (n NeedsInput) Error() string { return n.Reason.Error() }

// NeedsInputf returns a NeedsInput error with a formatted message.
func NeedsInputf(format string, arguments ...any) error {
	return NeedsInput{Reason: fmt.Errorf(format, arguments...)}
}
