package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
)

// tryCommand injects faults into an application automatically. It needs no scenario files.
type tryCommand struct {
	systemFlags `embed:""`
	ExactlyOnce bool          `help:"Also report duplicate calls to services that can't deduplicate, such as SMTP, and retries with the same idempotency key at unknown providers."`
	Variant     string        `help:"Test this variant of the system." placeholder:"NAME"`
	DryRun      bool          `help:"Run the job once without faults. Print what it does, which effects are compared, and the estimated test time."`
	All         bool          `help:"Inject every fault at every injection point. Default: the faults that can affect a result, and one or two at each other point."`
	MaxFaults   int           `help:"Stop after N faults of each job. The riskiest are injected first." placeholder:"N"`
	Time        time.Duration `help:"Start no new fault after this time, such as 5m, counted from the end of the setup. If nothing changes, the next try continues from there." placeholder:"DURATION"`
	Base        string        `help:"The base branch or commit of your change. Injection points that the change affects are tested first, and must fit within --time. Default: origin/main or similar." placeholder:"REF"`
	Only        []string      `help:"Inject only these kinds of faults, such as killed,race. See docs/reference/FAULTS.md." placeholder:"KIND"`
	Skip        []string      `help:"Skip these kinds of faults." placeholder:"KIND"`
	Parallel    int           `help:"Execute N runs concurrently. Default: by cores and memory." placeholder:"N"`
	Shard       string        `help:"Split the faults into N shards, and inject only shard I, such as 1/3. Give each shard its own --out, and merge them with join." placeholder:"I/N"`
	Verbose     bool          `short:"v" help:"List the faults before injecting them. At the end, show where the time went, the trace of each question, and what was not tested."`
	JSON        bool          `name:"json" help:"Print the findings as JSON."`
}

func (c *tryCommand) Run(ctx context.Context) error {
	shard, shards, err := parseShard(c.Shard)
	if err != nil {
		return err
	}
	if err := render.RemoveShard(c.dir(), shard, shards); err != nil {
		return err
	}
	if c.MaxFaults < 0 {
		return usageError{fmt.Errorf("--max-faults %d: expected 0 or more", c.MaxFaults)}
	}
	if c.Time < 0 {
		return usageError{fmt.Errorf("--time %s: expected a duration, such as 5m", c.Time)}
	}
	if err := checkParallel(c.Parallel); err != nil {
		return err
	}
	options, err := c.options(c.JSON)
	if err != nil {
		return usageError{err}
	}
	options.Flags.ExactlyOnce, options.MaxFaults, options.ListFaults = c.ExactlyOnce, c.MaxFaults, c.Verbose
	options.Only, options.Skip, options.Variant, options.Parallel = c.Only, c.Skip, c.Variant, c.Parallel
	options.Time, options.Base, options.All = c.Time, c.Base, c.All
	options.Shard, options.Shards = shard, shards
	options.CommandLine = commandName()
	for _, word := range os.Args[1:] {
		options.CommandLine += " " + report.ShellWord(word)
	}
	if shards > 0 {
		options.Session = c.sameForAllShards(ctx)
	}
	if c.DryRun {
		return c.dryRun(ctx, options)
	}
	result, err := withNarrator(ctx, &options, c.JSON, c.Fresh, func(shared *prepare.Shared) (render.Report, error) {
		return try.Run(ctx, shared, options)
	})
	if err != nil {
		return err
	}
	return resultPrinter{
		asJSON: c.JSON, variant: c.Variant, dir: options.Folder, verbose: c.Verbose, isShard: shards > 0,
	}.print(result)
}

// withNarrator opens the resources that a session's runs share, connects the progress callbacks in options to the
// terminal, and calls do. fresh bypasses the setup cache.
func withNarrator[T any](
	ctx context.Context, options *try.Options, asJSON, fresh bool, do func(*prepare.Shared) (T, error),
) (none T, err error) {
	narrator := newNarrator(asJSON)
	stopTicker := narrator.startTicker(ctx)
	defer stopTicker()
	settings := prepare.Options{
		Effects:    true,
		Variant:    options.Variant,
		Log:        narrator.log,
		Progress:   narrator.setTask,
		Advice:     seeDoctor(),
		SetupCache: setupCache(fresh),
	}
	shared, err := prepare.Open(settings)
	if err != nil {
		return none, err
	}
	defer func() { err = errors.Join(err, shared.Close(context.WithoutCancel(ctx))) }()
	if err := shared.RequireSandbox(ctx); err != nil {
		return none, fmt.Errorf("try needs a sandbox, to isolate your worker from real services and files: %w\n%s",
			err, seeDoctor())
	}
	options.Rerun, options.WorkDir = report.Rerun{Command: commandName(), Variant: options.Variant}, workDirInRepo()
	options.Show = narrator.show
	options.Log, options.Found, options.Progress = narrator.say, narrator.found, narrator.progress
	options.Stage, options.WaitsFor, options.Unfinished = narrator.setStage, narrator.setWait, narrator.unfinished
	result, err := do(shared)
	if final, isReport := any(result).(render.Report); isReport && err == nil {
		narrator.followUp(final)
	}
	return result, err
}

// sameForAllShards returns a fingerprint on which all shards must agree: the flags that affect the result, lostreply's
// version, and the project's git commit.
func (c *tryCommand) sameForAllShards(ctx context.Context) string {
	flags := *c
	flags.Shard, flags.Out, flags.Verbose, flags.JSON, flags.Fresh = "", "", false, false, false
	flags.Parallel = 0
	return fmt.Sprintf("%#v %s", flags, versionsOf(ctx))
}

// resultPrinter prints the final report of `try`, `judge` or `join`.
type resultPrinter struct {
	variant, dir             string
	asJSON, verbose, isShard bool
}

// print prints the result, and returns its exit status.
func (c resultPrinter) print(result render.Report) error {
	printer := render.Printer{Command: commandName(), Folder: c.dir, Variant: c.variant, Verbose: c.verbose}
	annotate(result, printer)
	if !c.asJSON {
		fmt.Print(printer.Result(result))
	} else if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		return err
	}
	switch {
	case len(result.Unused) > 0 && result.Status < verdict.Unfinished:
		return status(exitUsage)
	case c.isShard && result.Status == verdict.Empty: // the shard had no faults; `join` gives the verdict
		return nil
	}
	return status(result.Status.Exit())
}
