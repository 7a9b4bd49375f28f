package cli

import (
	"context"
	"errors"
	"fmt"

	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/sandbox/image"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// The exit statuses. docs/reference/COMMANDS.md explains them.
const (
	exitPassed       = 0
	exitFailed       = 1
	exitUsage        = 2
	exitInconclusive = 3
	exitInterrupted  = 130
)

// status is an exit status as an error. The cause has been printed already.
type status int

func (s status) Error() string { return fmt.Sprintf("exit status %d", int(s)) }

// usageError is an error in the command line or an input file, detected before anything runs.
type usageError struct{ error }

func (u usageError) Unwrap() error { return u.error }

// reportError prints an error on standard error, and returns the exit status.
func reportError(err error) int {
	if err == nil {
		return exitPassed
	}
	if code, ok := errors.AsType[status](err); ok {
		return int(code)
	}
	printError(err)
	switch {
	case errors.As(err, new(yaml.Problems)), errors.As(err, new(usageError)), errors.As(err, new(project.NeedsInput)),
		errors.Is(err, scenario.ErrNothingSelected), errors.Is(err, input.ErrIrregular),
		errors.Is(err, input.ErrTooLarge), errors.As(err, new(image.Unavailable)):
		return exitUsage
	case errors.Is(err, context.Canceled):
		return exitInterrupted
	default:
		return exitInconclusive
	}
}

func printError(err error) {
	logToStderr(err.Error())
	if errors.As(err, new(store.NoServer)) && !errors.Is(err, context.Canceled) {
		logToStderr(seeDoctor())
	}
}
