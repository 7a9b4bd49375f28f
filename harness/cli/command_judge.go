package cli

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"slices"

	"golang.org/x/term"

	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/saved"
)

// judgeCommand records the user's answers to the questions of the last `try`, and re-evaluates its saved runs.
type judgeCommand struct {
	Yes     []string `help:"Mark these questions as bugs, such as 2,3.1." placeholder:"LIST"`
	No      []string `help:"Mark these questions as harmless, such as 1,4-9. An answer covers one kind of difference, such as a higher value in one column." placeholder:"LIST"`
	Role    []string `help:"Set how a call, table, key or column is compared, and save that in try-state.yaml. The roles are result, at-least-once, at-most-once, sum and ignore." placeholder:"NAME=ROLE" sep:"none"`
	dirFlag `embed:""`
	Verbose bool `short:"v" help:"Show the trace of each question, what was not tested, and the differences that each rule tolerated."`
	JSON    bool `name:"json" help:"Print the findings and questions as JSON."`
}

func (c *judgeCommand) Run(ctx context.Context) error {
	roles, err := project.ParseRoles(c.Role)
	if err != nil {
		return err
	}
	hasAnswers := len(c.Yes)+len(c.No)+len(c.Role) > 0
	asks := !c.JSON && !hasAnswers && term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
	for input := bufio.NewScanner(os.Stdin); ; {
		last, err := saved.Load(c.dir())
		if err == nil {
			err = c.takeAnswers(last, roles)
		}
		if err != nil {
			return err
		}
		file, err := last.Declare(roles)
		if err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(roles)) {
			fmt.Fprintf(os.Stderr, "saved in %s: %s\n", file, describeRole(name, roles[name]))
		}
		judge := func(shared *prepare.Shared) (render.Report, error) { return try.Judge(ctx, shared, last) }
		result, err := withNarrator(ctx, &last.Options, c.JSON, false, judge)
		if err != nil {
			return err
		}
		roles = nil
		if asks && ctx.Err() == nil {
			roles, asks = review(ctx, result.Questions, input, os.Stdout)
		}
		if len(roles) == 0 {
			return resultPrinter{
				asJSON: c.JSON, variant: last.Options.Variant, dir: c.dir(), verbose: c.Verbose,
				isShard: last.Options.Shards > 0,
			}.print(result)
		}
	}
}

// takeAnswers converts --yes and --no into entries in roles, which tell `try` how to compare a table, column or call.
// It then clears both flags. An explicit --role takes precedence.
func (c *judgeCommand) takeAnswers(last *saved.Session, roles compare.Roles) error {
	answers, err := last.Answer(c.Yes, c.No)
	for name, role := range answers {
		roles[name] = cmp.Or(roles[name], role)
	}
	c.Yes, c.No = nil, nil
	return err
}

// describeRole says what an entry under `roles` means.
func describeRole(name string, role compare.Role) string {
	switch {
	case compare.IsClass(name) && role == compare.Ignore:
		return fmt.Sprintf("%q is harmless, after any fault and for any count", name)
	case compare.IsClass(name) && role == compare.Result:
		return fmt.Sprintf("%q is a bug", name)
	}
	return fmt.Sprintf("%s has the role %s", name, role)
}
