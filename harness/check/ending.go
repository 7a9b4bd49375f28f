package check

import (
	"fmt"
	"strings"
)

// Ending is how a worker's process ended: with an exit status, or by a signal.
type Ending struct {
	// Signal is the signal's name, with or without SIG; empty if the process exited by itself.
	Signal string
	// Exit is the exit status, if Signal is empty.
	Exit int
}

// String is the ending as written in reports: "signal KILL" or "exit 73".
func (e Ending) String() string {
	if signal := e.signal(); signal != "" {
		return "signal " + signal
	}
	return fmt.Sprintf("exit %d", e.Exit)
}

// signal is the signal's name as scenarios write it: KILL for SIGKILL.
func (e Ending) signal() string {
	return strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(e.Signal)), "SIG")
}

// CompareEnding checks how a worker ended. Actual is nil if the worker still runs.
func CompareEnding(worker string, expected Ending, actual *Ending) Line {
	title := joinTitle(worker, "ended")
	if actual == nil {
		return newLine(title, false, expected.String(), "still running")
	}
	return newLine(title, expected.String() == actual.String(), expected.String(), actual.String())
}

// CompareAnyEnding checks whether a worker ended in any way. Actual is nil if the worker still runs.
func CompareAnyEnding(worker string, actual *Ending) Line {
	title := joinTitle(worker, "ended")
	if actual == nil {
		return newLine(title, false, "any end", "still running")
	}
	return newLine(title, true, "any end", actual.String())
}
