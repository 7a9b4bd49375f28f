package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/term"

	"lostreply/harness/judge/core"
	"lostreply/harness/prepare"
	"lostreply/harness/scenario"
	"lostreply/harness/try"
	"lostreply/harness/try/project"
	"lostreply/harness/try/saved"
	"lostreply/harness/try/tell"
)

// judgeCommand judges the last try again, and takes the answers to its questions.
type judgeCommand struct {
	Yes       []string `help:"Answer the questions with these numbers: it is a bug." placeholder:"N"`
	No        []string `help:"Answer the questions with these numbers: it does no harm." placeholder:"N"`
	AsGuessed bool     `help:"Answer each question that has a guess with that. --yes, --no and --role win."`
	Role      []string `help:"Give a call, table, key or column a role, and save that in system.yaml. The roles are result, at-least-once, sum and ignore." placeholder:"NAME=ROLE" sep:"none"`
	Out       string   `help:"The folder into which try has written. Default: lostreply-tests." default:"lostreply-tests" placeholder:"DIR"`
	Verbose   bool     `short:"v" help:"Tell the story of each question, and list what is not tested and what each rule has excused."`
	JSON      bool     `name:"json" help:"Print the findings and questions as JSON."`
}

func (c *judgeCommand) Run(ctx context.Context) error {
	roles, err := project.ParseRoles(c.Role)
	if err != nil {
		return err
	}
	asks := !c.JSON && term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
	for input := bufio.NewScanner(os.Stdin); ; {
		last, err := saved.LastIn(c.Out)
		if err == nil {
			err = c.takeAnswers(last, roles)
		}
		if err == nil {
			err = last.Declare(roles)
		}
		if err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(roles)) {
			fmt.Fprintf(
				os.Stderr,
				"saved in %s: %s has the role %s\n",
				filepath.Join(c.Out, scenario.SystemFile),
				name,
				roles[name],
			)
		}
		result, err := withNarrator(
			ctx,
			&last.Options,
			c.JSON,
			false,
			func(shared *prepare.Shared) (tell.Report, error) {
				return try.Judge(ctx, shared, last)
			},
		)
		if err != nil {
			return err
		}
		roles = nil
		if asks && ctx.Err() == nil {
			roles = ask(ctx, result.Questions, input, os.Stdout)
		}
		if len(roles) == 0 {
			return conclusion{
				asJSON: c.JSON, variant: last.Options.Variant, folder: c.Out, verbose: c.Verbose,
				isShard: last.Options.Shards > 0,
			}.print(result)
		}
	}
}

// takeAnswers adds the roles for --yes and --no, once. A --role wins over them.
func (c *judgeCommand) takeAnswers(last *saved.Last, roles core.Roles) error {
	for _, name := range slices.Concat(c.Yes, c.No) {
		if slices.Contains(c.Yes, name) && slices.Contains(c.No, name) {
			return usageError{fmt.Errorf("%s has both --yes and --no: give one of them", name)}
		}
		answer, err := last.Answer(name, slices.Contains(c.Yes, name))
		if err != nil {
			return err
		}
		for subject, role := range answer {
			roles[subject] = cmp.Or(roles[subject], role)
		}
	}
	if c.AsGuessed {
		for subject, role := range last.AsGuessed() {
			roles[subject] = cmp.Or(roles[subject], role)
		}
	}
	c.Yes, c.No, c.AsGuessed = nil, nil, false
	return nil
}

// ask asks about each subject of each question, until the input ends. It returns the answers.
func ask(ctx context.Context, questions []tell.Question, input *bufio.Scanner, out io.Writer) core.Roles {
	roles := core.Roles{}
	for _, q := range questions {
		if fmt.Fprintln(out, q.Text()); q.NeedsTime {
			continue
		}
		for _, s := range q.Subjects {
			fmt.Fprintf(out, "\n   %s\n", s.Text)
			for i, each := range s.Answers {
				if each.Likely {
					each.If += " (likely)"
				}
				fmt.Fprintf(out, "   %d  %s: %s\n", i+1, []string{"A bug", "No bug"}[i], each.If)
			}
			choice, err := choose(ctx, input, out)
			if err != nil {
				return roles
			}
			if choice > 0 {
				maps.Copy(roles, s.Roles(choice-1))
			}
		}
	}
	return roles
}

// choose reads 1 or 2, or an empty line for 0. It fails at the end of the input, and after Ctrl-C.
func choose(ctx context.Context, input *bufio.Scanner, out io.Writer) (int, error) {
	for {
		fmt.Fprint(out, "   1, 2, or Enter to decide later: ")
		read := make(chan bool, 1)
		go func() { read <- input.Scan() }() // nothing can interrupt it, but the command then ends
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case ok := <-read:
			if !ok {
				return 0, errors.Join(io.EOF, input.Err())
			}
		}
		if choice, valid := map[string]int{"": 0, "1": 1, "2": 2}[strings.TrimSpace(input.Text())]; valid {
			return choice, nil
		}
	}
}
