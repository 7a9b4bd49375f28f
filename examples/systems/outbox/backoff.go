package outbox

import (
	"errors"
	"fmt"
	"io"
	"time"
)

// Settings configure a publisher or consumer.
type Settings struct {
	// Timeout bounds the work on one message at each database.
	Timeout time.Duration
	// RetryDelay is the delay after a message's first failure. Each further failure doubles it, up to MaxDelay.
	RetryDelay, MaxDelay time.Duration
	// MaxFailures is the number of failures at which a consumer buries a delivery. A publisher never gives up, because
	// its failures come from the transport, not the message.
	MaxFailures int
	// Output gets one line for each step; nil for none.
	Output io.Writer
}

// ErrSettings reports invalid settings.
var ErrSettings = errors.New("unusable settings")

func (s Settings) validate() error {
	switch {
	case s.Timeout <= 0:
		return fmt.Errorf("%w: timeout %s must be above 0", ErrSettings, s.Timeout)
	case s.RetryDelay <= 0 || s.MaxDelay < s.RetryDelay:
		return fmt.Errorf("%w: retry delay %s must be above 0 and at most the longest delay, %s",
			ErrSettings, s.RetryDelay, s.MaxDelay)
	case s.MaxFailures < 1:
		return fmt.Errorf("%w: %d failures, at least 1 is needed", ErrSettings, s.MaxFailures)
	}
	return nil
}

// delay returns the backoff. failures includes the latest one.
func (s Settings) delay(failures int) time.Duration {
	delay := s.RetryDelay
	for range failures - 1 {
		if delay >= s.MaxDelay/2 {
			return s.MaxDelay
		}
		delay *= 2
	}
	return delay
}

// say prints a line in one unbuffered write, so a reader sees all of it before the next step.
func (s Settings) say(format string, arguments ...any) {
	if s.Output != nil {
		fmt.Fprintf(s.Output, format+"\n", arguments...)
	}
}
