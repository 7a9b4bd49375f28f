package dispatcher

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"lostreply/examples/systems/program"
)

// finishAllowance is how long a finish may take.
const finishAllowance = time.Second

// Settings configure a worker.
type Settings struct {
	Name       string        // identifies the worker in tables and output
	Lease      time.Duration // how long a claim lasts
	Timeout    time.Duration // for a channel's reply, counted from when the request was sent
	RetryDelay time.Duration // before the next attempt
	// AllowOverlap permits a lease that can expire during a call, so another worker may overtake a live one.
	AllowOverlap bool
	Output       io.Writer // gets one line for each step; nil for none
}

// ErrSettings reports invalid settings.
var ErrSettings = errors.New("unusable settings")

func (s Settings) validate() error {
	switch {
	case s.Name == "":
		return fmt.Errorf("%w: a worker needs a name", ErrSettings)
	case s.Timeout <= 0 || s.Lease <= 0:
		return fmt.Errorf("%w: timeout %s and lease %s must be above 0", ErrSettings, s.Timeout, s.Lease)
	case s.RetryDelay < 0:
		return fmt.Errorf("%w: retry delay %s is below 0", ErrSettings, s.RetryDelay)
	case s.Lease < s.longest() && !s.AllowOverlap:
		return fmt.Errorf("%w: a lease of %s does not outlast a call and its finish, which take up to "+
			"%s with a timeout of %s: a live worker would be overtaken; lengthen the lease, shorten "+
			"the timeout, or allow the overlap", ErrSettings, s.Lease, s.longest(), s.Timeout)
	}
	return nil
}

// longest is how long a live worker may hold a task.
func (s Settings) longest() time.Duration {
	return program.RequestAllowance + s.Timeout + finishAllowance
}

// Dispatcher is one worker: it claims tasks, calls their channels and writes the outcomes. It is
// as safe for concurrent use as its Database.
type Dispatcher struct {
	database     program.Database
	settings     Settings
	client       client
	contracts    map[string]Contract
	channelNames []string
}

// New returns a worker that handles only the channels of the given contracts. It fails with ErrSettings or ErrContract.
func New(database program.Database, contracts []Contract, settings Settings) (*Dispatcher, error) {
	if err := settings.validate(); err != nil {
		return nil, err
	}
	worker := &Dispatcher{
		database: database, settings: settings,
		client:    client{program.OneRequestClient(net.Dialer{}, settings.Timeout)},
		contracts: make(map[string]Contract, len(contracts)),
	}
	for _, contract := range contracts {
		if err := contract.validate(); err != nil {
			return nil, err
		}
		if _, known := worker.contracts[contract.Channel]; known {
			return nil, fmt.Errorf("%w: channel %q is given twice", ErrContract, contract.Channel)
		}
		worker.contracts[contract.Channel] = contract
		worker.channelNames = append(worker.channelNames, contract.Channel)
	}
	return worker, nil
}

// RunOnce claims a task, calls its channel and records the outcome. It returns NOTHING if no task was due, STALE if the
// attempt was superseded, and otherwise the task's new state. After an error, a claimed task is due again when its
// lease expires.
func (d *Dispatcher) RunOnce(ctx context.Context) (Result, error) {
	held, err := d.claim(ctx)
	if err != nil {
		return "", err
	}
	if held == nil {
		return d.report(Nothing), nil
	}
	d.say("CLAIMED task=%d attempt=%d action=%s", held.TaskID, held.Attempt, held.Action)
	if held.Action == None {
		return d.report(Result(held.Ending.State)), nil
	}
	seen := d.client.call(ctx, d.contracts[held.Channel], held)
	d.say("CALLED outcome=%s msg=%s", seen.Outcome, orWordNull(seen.MessageID))
	result, err := d.finish(ctx, held, seen)
	if err != nil {
		return "", err
	}
	return d.report(result), nil
}

func (d *Dispatcher) report(result Result) Result {
	d.say("RESULT %s", result)
	return result
}

// say prints a line in one unbuffered write, so a reader sees all of it before the next step.
func (d *Dispatcher) say(format string, arguments ...any) {
	if d.settings.Output == nil {
		return
	}
	fmt.Fprintf(d.settings.Output, "W "+d.settings.Name+" "+format+"\n", arguments...)
}

func orWordNull(text string) string {
	if text == "" {
		return "null"
	}
	return text
}
