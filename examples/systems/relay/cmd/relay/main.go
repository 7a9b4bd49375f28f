// Command relay forwards events to a sink and tracks the sink's ACKs.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"

	"lostreply/examples/systems/program"
	"lostreply/examples/systems/relay"
)

// The nonzero exit codes.
const (
	exitError    = 1
	exitProblem  = 2
	exitContract = 3
	exitUsage    = 64 // EX_USAGE of sysexits.h
)

const usage = `usage: relay COMMAND --conf FOLDER [FLAGS]

  push     offer events, one JSON object a line, from a file or standard input
  run      deliver what is due, and take in the sink's ACKs
  collect  ask the sink for the ACKs of unacked items; nothing is delivered
  report   write the relay's figures to a file
  health   judge a report
  resolve  let a parked item be delivered again

relay COMMAND --help prints the flags of a command.

The contract is notifyd.env, topology.env and tenants.env in the folder; topology.env names the
environment variables that hold the addresses of the database (with the tables of schema.sql) and
of the sink.

Exit: 0 done, or all is well; 1 an error; 2 an event was refused, a problem, or a report that can't
be judged; 3 a contract that can't be used; 64 usage.
`

// errProblem ends a command with status 2 after it has printed the problem.
var errProblem = errors.New("problem")

func main() {
	program.Commands{
		"push": push, "run": deliver, "collect": collect, "report": report, "health": health,
		"resolve": resolve,
	}.Main(usage, tell)
}

// tell prints an error and returns its exit status.
func tell(err error) int {
	var contract *relay.ContractError
	switch {
	case errors.As(err, &contract):
		fmt.Fprintf(os.Stderr, "[FATAL] %v\n", err)
		return exitContract
	case errors.Is(err, errProblem):
		return exitProblem
	}
	complain(err)
	switch {
	case errors.Is(err, relay.ErrNoReport):
		return exitProblem
	case errors.Is(err, program.ErrUsage), errors.Is(err, relay.ErrSettings):
		return exitUsage
	}
	return exitError
}

func complain(err error) { fmt.Fprintf(os.Stderr, "relay: %v\n", err) }

// flags returns a flag set with --conf, which every command needs.
func flags(command string) (set *flag.FlagSet, conf *string) {
	set = program.Flags("relay " + command)
	return set, set.String("conf", "", "the folder of the contract; needed")
}

// parse reads the command line and then the contract.
func parse(set *flag.FlagSet, conf *string, arguments []string) (*relay.Contract, error) {
	if err := program.Parse(set, arguments); err != nil {
		return nil, err
	}
	if *conf == "" {
		return nil, fmt.Errorf("%w: %s: --conf is needed", program.ErrUsage, set.Name())
	}
	return relay.LoadContract(*conf)
}

// address reads a URL from the environment variable that topology.env names.
func address(variable, key string) (string, error) {
	value := os.Getenv(variable)
	if value == "" {
		return "", &relay.ContractError{
			File: relay.TopologyFile, Key: key,
			Reason: fmt.Sprintf("it names the environment variable %s, which is not set", variable),
		}
	}
	return value, nil
}

func openQueue(contract *relay.Contract) (*program.Session, error) {
	url, err := address(contract.QueueURLIn, relay.KeyQueueURLIn)
	if err != nil {
		return nil, err
	}
	return program.NewSession(url), nil
}

func newSink(contract *relay.Contract, bufferBytes int) (*relay.Sink, error) {
	url, err := address(contract.SinkURLIn, relay.KeySinkURLIn)
	if err != nil {
		return nil, err
	}
	return relay.NewSink(url, bufferBytes)
}
