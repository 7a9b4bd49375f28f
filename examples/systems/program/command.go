package program

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

// ErrUsage reports an invalid command line.
var ErrUsage = errors.New("usage")

// Commands holds a program's subcommands by name.
type Commands map[string]func(context.Context, []string) error

// Main runs the command line. On an error it calls tell, which prints the error and returns the exit status.
func (c Commands) Main(usage string, tell func(error) int) {
	err := c.carryOut(usage, os.Args[1:])
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		os.Exit(tell(err))
	}
}

func (c Commands) carryOut(usage string, arguments []string) error {
	names := strings.Join(slices.Sorted(maps.Keys(c)), ", ")
	if len(arguments) == 0 {
		return fmt.Errorf("%w: a command is needed: %s (see --help)", ErrUsage, names)
	}
	command, known := c[arguments[0]]
	switch {
	case known:
		return command(context.Background(), arguments[1:])
	case slices.Contains([]string{"help", "-h", "--help"}, arguments[0]):
		_, err := io.WriteString(os.Stdout, usage)
		return err
	}
	return fmt.Errorf("%w: no command %q; there are %s", ErrUsage, arguments[0], names)
}

// Flags returns a flag set that returns errors instead of printing them.
func Flags(command string) *flag.FlagSet {
	set := flag.NewFlagSet(command, flag.ContinueOnError)
	set.SetOutput(io.Discard)
	return set
}

// Parse parses flags and rejects other arguments.
func Parse(set *flag.FlagSet, arguments []string) error {
	err := set.Parse(arguments)
	switch {
	case errors.Is(err, flag.ErrHelp):
		set.SetOutput(os.Stdout)
		fmt.Printf("usage: %s [FLAGS]\n", set.Name())
		set.PrintDefaults()
		return err
	case err != nil:
		return fmt.Errorf("%w: %s: %w", ErrUsage, set.Name(), err)
	case set.NArg() > 0:
		return fmt.Errorf("%w: %s: unexpected argument %q", ErrUsage, set.Name(), set.Arg(0))
	}
	return nil
}

// Pace says how often a worker polls and when it stops.
type Pace struct {
	Once  bool
	Drain bool
	Poll  time.Duration
}

// Flags adds --once, --drain and --poll. one and none go into their help texts.
func (p *Pace) Flags(set *flag.FlagSet, one, none string) {
	set.BoolVar(&p.Once, "once", false, one)
	set.BoolVar(&p.Drain, "drain", false, "until "+none+" is due")
	set.DurationVar(&p.Poll, "poll", time.Second, "how often to look when "+none+" is due")
}

// Validate finds flags that contradict each other.
func (p *Pace) Validate() error {
	if p.Poll <= 0 || (p.Once && p.Drain) {
		return errors.New("--poll above 0, and one of --once and --drain at most")
	}
	return nil
}

// Loop calls step until the pace or a signal stops it. The first signal lets the current step finish; a second ends the
// process. step reports whether more work may be due. With Once or Drain, Loop returns the last step's error. All other
// errors go to complain.
func (p *Pace) Loop(
	ctx context.Context, step func(context.Context) (more bool, err error), complain func(error),
) error {
	stopping, restore := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer restore()
	context.AfterFunc(stopping, restore)
	for stopping.Err() == nil {
		more, err := step(ctx)
		if p.Once || (p.Drain && !more) {
			return err
		}
		if err != nil {
			complain(err)
		}
		if !more {
			pause(stopping, p.Poll)
		}
	}
	return nil
}

// pause ends early when ctx does.
func pause(ctx context.Context, length time.Duration) {
	timer := time.NewTimer(length)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
}
