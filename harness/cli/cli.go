// Package cli implements the lostreply command line.
//
// Start at commands, below. Each command has a file command_NAME.go. Several commands share the flags in
// selection.go, run_flags.go and output_flags.go.
package cli

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"
	"github.com/fatih/color"
	"github.com/willabides/kongplete"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// commands is the command line: one field for each command. Kong fills in its flags, and calls its method Run.
type commands struct {
	Init       initCommand       `cmd:"" group:"init" help:"Run your application once, and write system.yaml and a searching scenario for each job."`
	Services   servicesCommand   `cmd:"" group:"init" help:"List the built-in fakes of external services, or the calls of one."`
	Run        runCommand        `cmd:"" group:"run" default:"withargs" help:"Run scenarios. This is the default command."`
	List       listCommand       `cmd:"" group:"run" help:"List scenarios without running them."`
	Show       showCommand       `cmd:"" group:"run" help:"Run one scenario, and print its SQL, requests and log lines."`
	Join       joinCommand       `cmd:"" group:"run" help:"Merge the results of run --shard into one verdict and one report."`
	Accept     acceptCommand     `cmd:"" group:"run" help:"Repeat the failures of the last run, and record them as known in a file beside the scenario."`
	Lint       lintCommand       `cmd:"" group:"add" help:"Validate the YAML files without running anything."`
	Schema     schemaCommand     `cmd:"" group:"add" help:"Print the JSON Schema of the YAML files, or of the JSON report."`
	Variants   variantsCommand   `cmd:"" group:"add" help:"Mutation-test your checks: run the scenarios against each variant, such as a program with an added bug."`
	Evidence   evidenceCommand   `cmd:"" group:"compare" help:"Run scenarios, and compare the results with saved ones (golden files)."`
	Diff       diffCommand       `cmd:"" group:"compare" help:"Show what changed between two saved results."`
	Doctor     doctorCommand     `cmd:"" group:"machine" help:"Check that this machine supports the sandbox, the virtual clock and each database, and suggest fixes."`
	Completion completionCommand `cmd:"" group:"machine" help:"Print a shell completion script."`

	Version kong.VersionFlag `help:"Print the version."`
}

// groups are the headings in --help. They follow README.md.
var groups = kong.Groups{
	"init":    "Begin with your application:",
	"run":     "Run the scenarios:",
	"add":     "Add a scenario:",
	"compare": "Compare the evidence before and after a fix:",
	"machine": "Set up this machine:",
}

// description is the top of --help. Kong wraps it, except for indented lines.
const description = `A deterministic fault-injection test harness.
Finds work that is lost or duplicated after a crash or a lost reply.
If you are new, start with the command init. Coding agents: read SKILL.md.

Exit status:

  0    everything passed
  1    a check failed
  2    invalid command line or input file
  3    inconclusive, or an error in lostreply
  130  interrupted`

// version is set by goreleaser.
var version = "(built from a checkout)"

// commandName returns the shell command with which the user invoked lostreply, for use in hints.
func commandName() string {
	if name := os.Getenv("LOSTREPLY_COMMAND"); name != "" { // from run.sh, or the package for npm
		return name
	}
	if os.Getenv("UV") != "" { // uv sets this variable for the programs that it runs
		return "uvx lostreply"
	}
	return report.ShellWord(os.Args[0])
}

// Main runs the command in os.Args and exits with its status. It must be the first call in main, because the
// sandbox re-executes the binary for its helper processes.
func Main() {
	sandbox.Main()
	// The live heap is small, so the collector would run all the time. Unlike a higher GOGC, this untouched block does not
	// multiply the memory of a search with large histories.
	ballast := make([]byte, 32<<20)
	if os.Getenv("CI") != "" {
		color.NoColor = true
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	printed := make(chan struct{})
	cancelMessage := context.AfterFunc(ctx, func() {
		defer close(printed)
		fmt.Fprintf(os.Stderr, "interrupted: %v\n", context.Cause(ctx))
	})
	status := execute(ctx, os.Args[1:])
	if !cancelMessage() { // the message "interrupted" is being printed
		<-printed
	}
	stop()
	runtime.KeepAlive(ballast)
	os.Exit(status)
}

// execute runs one command line, and returns the exit status.
func execute(ctx context.Context, arguments []string) int {
	var cli commands
	parser, err := kong.New(&cli,
		kong.Name(commandName()),
		kong.Vars{"version": "lostreply " + version},
		kong.Description(description),
		groups,
		kong.BindTo(ctx, (*context.Context)(nil)),
		kong.KindMapper(reflect.Int, kong.MapperFunc(decodeInt)),
	)
	if err != nil {
		return reportError(fmt.Errorf("the flags are defined wrongly, which is a bug in lostreply: %w", err))
	}
	kongplete.Complete(parser) // exits if this is a shell completion request
	if err := checkCommandTypo(parser, arguments); err != nil {
		return reportError(err)
	}
	parsed, err := parser.Parse(arguments)
	if err != nil {
		return reportError(usageError{fmt.Errorf("%w (see --help)", err)})
	}
	if err := scenario.CheckToday(); err != nil {
		return reportError(usageError{err})
	}
	return reportError(parsed.Run())
}

// decodeInt reads the value of an integer flag. Kong would take a negative number for another flag. decodeInt accepts
// it, so that the command can say which numbers it expects.
func decodeInt(ctx *kong.DecodeContext, target reflect.Value) error {
	word := ctx.Scan.Pop().String()
	number, err := strconv.Atoi(word)
	if err != nil {
		return fmt.Errorf("expected a whole number, got %q", word)
	}
	target.SetInt(int64(number))
	return nil
}

// checkCommandTypo refuses a first argument that is almost the name of a command, and is not a file or directory.
// Otherwise, lostreply would take it for a path.
func checkCommandTypo(parser *kong.Kong, arguments []string) error {
	if len(arguments) == 0 || strings.ContainsAny(arguments[0], "-./") {
		return nil
	}
	var names []string
	for _, command := range parser.Model.Children {
		names = append(names, command.Name)
	}
	if slices.Contains(names, arguments[0]) {
		return nil
	}
	if _, err := os.Stat(arguments[0]); err == nil {
		return nil
	}
	if _, near := yaml.Nearest(arguments[0], names); near {
		return usageError{fmt.Errorf("no file or directory %s, and %s", arguments[0],
			yaml.Unknown("command", arguments[0], names))}
	}
	return nil
}
