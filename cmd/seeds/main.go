// Command seeds scores searches on generated programs. See harness/selftest/generated/README.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/sync/errgroup"

	"lostreply/harness/realtime"
	"lostreply/harness/selftest/generated"
)

// command is the command line.
type command struct {
	Seeds string `arg:"" help:"The seeds, such as 1-25 or 3,7,20-22."`

	Lostreply string `placeholder:"BINARY" help:"Score this binary. Default: build one from this clone."`
	Out       string `placeholder:"DIR" default:"out/seeds" help:"Keep the programs here. Default: out/seeds."`
	Fresh     bool   `help:"Execute new runs. By default, saved results are reused."`
	Quick     bool   `help:"Search with --quick."`
	Only      string `enum:"correct,broken,both" default:"both" help:"Score only these programs."`
	Jobs      int    `placeholder:"N" default:"1" help:"Score N seeds concurrently. One already uses all cores."`
	Mollie    bool   `help:"Make every seed a checkout at Mollie."`
	List      bool   `help:"Only print the program that each seed generates."`

	Surroundings generated.Selection `enum:"drawn,none,all" default:"drawn" help:"Add these surroundings: drawn, none or all."`
}

const description = `Searches each seed's program with and without its bug. Only the first must be red.
Exit status: 0 if all verdicts are right, 1 if one is wrong, 2 after an error, 130 if interrupted.`

// errWrong means that at least one verdict was wrong. The summary already shows the details.
var errWrong = errors.New("a verdict is wrong")

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	var c command
	_, err := kong.Must(&c, kong.Name("seeds"), kong.Description(description)).Parse(os.Args[1:])
	if err != nil {
		err = fmt.Errorf("%w. For example: seeds 1-25. See seeds --help", err)
	} else {
		err = c.run(ctx)
	}
	switch {
	case ctx.Err() != nil:
		fmt.Fprintln(os.Stderr, "seeds: interrupted. To go on, run the same command, without --fresh")
		os.Exit(130)
	case errors.Is(err, errWrong):
		os.Exit(1)
	case err != nil:
		fmt.Fprintln(os.Stderr, "seeds:", err)
		os.Exit(2)
	}
}

func (c command) run(ctx context.Context) error {
	seeds, err := parseSeeds(c.Seeds)
	switch {
	case err != nil:
		return err
	case c.Jobs < 1:
		return fmt.Errorf("--jobs %d: expected 1 or more", c.Jobs)
	case c.List:
		c.list(seeds)
		return nil
	}
	return c.score(ctx, seeds)
}

func (c command) draw(seed int) generated.Program {
	if c.Mollie {
		return generated.DrawMollie(seed).Surround(c.Surroundings)
	}
	return generated.Draw(seed).Surround(c.Surroundings)
}

func (c command) list(seeds []int) {
	for _, seed := range seeds {
		p := c.draw(seed)
		fmt.Printf("%3d  %s: %s\n", seed, p, strings.Join(p.Habits, " "))
	}
}

func (c command) score(ctx context.Context, seeds []int) error {
	began, programs := realtime.Now(), c.programsOf(seeds...)
	options := generated.Options{Out: c.Out, Lostreply: c.Lostreply, Fresh: c.Fresh, Quick: c.Quick}
	scorer, err := generated.Open(ctx, options, programs)
	if err != nil {
		return err
	}
	defer scorer.Close()
	scores, err := c.scoreEach(ctx, scorer, seeds)
	if err != nil {
		return err
	}
	fmt.Print("\n", generated.Summary(scores))
	fmt.Printf("This command took %s. The reports are in %s/*/out/report.txt.\n",
		realtime.Since(began).Round(time.Second), c.Out)
	if slices.ContainsFunc(programs, scorer.HasOlderShop) {
		fmt.Println("The code of the programs has changed since some of these runs. --fresh makes new ones.")
	}
	if !generated.AreRight(scores) {
		return errWrong
	}
	return nil
}

// scoreEach scores the seeds concurrently, and prints each score as soon as it is known.
func (c command) scoreEach(ctx context.Context, scorer *generated.Scorer, seeds []int) ([]generated.Score, error) {
	var scores []generated.Score
	var mutex sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(c.Jobs)
	for _, seed := range seeds {
		group.Go(func() error {
			for _, p := range c.programsOf(seed) {
				score, err := scorer.Score(ctx, p)
				if err != nil {
					return err
				}
				mutex.Lock()
				scores = append(scores, score)
				fmt.Println(score)
				mutex.Unlock()
			}
			return nil
		})
	}
	err := group.Wait()
	return scores, err
}

// programsOf returns the programs selected by --only, with each seed's correct program before its broken one.
func (c command) programsOf(seeds ...int) (programs []generated.Program) {
	for _, seed := range seeds {
		p := c.draw(seed)
		if c.Only != "broken" {
			programs = append(programs, p.Correct())
		}
		if c.Only != "correct" {
			programs = append(programs, p)
		}
	}
	return programs
}

// maxSeeds limits the length of a range. A longer one is probably a typo.
const maxSeeds = 10_000

// parseSeeds parses a list such as 3,7,20-22 into sorted, unique seeds.
func parseSeeds(text string) (seeds []int, _ error) {
	for part := range strings.SplitSeq(text, ",") {
		from, to, isRange := strings.Cut(part, "-")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.Atoi(from)
		last, lastErr := strconv.Atoi(to)
		switch {
		case firstErr != nil, lastErr != nil, first < 1, last < first:
			return nil, fmt.Errorf("%q is not a seed or range: use positive numbers, such as 1-25 or 3,7,20-22", part)
		case last-first >= maxSeeds:
			return nil, fmt.Errorf("%s has more than %d seeds: give a shorter range", part, maxSeeds)
		}
		for i := range last - first + 1 {
			seeds = append(seeds, first+i)
		}
	}
	slices.Sort(seeds)
	return slices.Compact(seeds), nil
}
