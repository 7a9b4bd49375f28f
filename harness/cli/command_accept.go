package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/saved"
)

// acceptCommand records findings as known, so that only new ones fail.
type acceptCommand struct {
	Names   []string `arg:"" optional:"" name:"finding" help:"The name of a finding or a question, such as stripe-pay-new-key-per-attempt. A finding's test has the same name."`
	All     bool     `help:"Accept all findings and open questions of the last try session."`
	Reason  string   `help:"Why you accept them, such as a link to an issue. Default: today's date." placeholder:"TEXT"`
	dirFlag `embed:""`
}

func (c *acceptCommand) Run() error {
	if c.All == (len(c.Names) > 0) {
		return usageError{errors.New("give either the names of findings, or --all")}
	}
	last, err := saved.Load(c.dir())
	if err != nil {
		return err
	}
	result, err := last.Accept(c.Names, strings.TrimSpace(c.Reason), func(questions []render.Question) {
		const advice = "This also accepts %s as known bugs, but only for the faults that triggered them.\n" +
			"An answer would apply to every fault: see %s --help\n"
		fmt.Printf(advice, render.Questions(len(questions)), commandName()+" judge")
	})
	if err != nil {
		return err
	}
	if len(result.Findings)+len(result.Questions) > 0 {
		c.printSaved(result)
	} else if len(result.Invented) == 0 {
		fmt.Println("The last session has nothing more to accept.")
	}
	if len(result.Invented) == 0 {
		return nil
	}
	return project.NeedsInputf("an invented response can't be accepted, so `try` will still exit with 4. "+
		"Supply the real one with `try --answer`.\nOr, if any response will do:  %s judge --out %s --no %s",
		commandName(), c.dir(), strings.Join(result.Invented, ","))
}

func (c *acceptCommand) printSaved(result saved.Acceptance) {
	accepted, untried := slices.Concat(result.Findings, result.Questions), result.Untried
	for i, name := range accepted {
		accepted[i] = strings.Join(append([]string{name}, result.Covers[name]...), "\n      ")
	}
	fmt.Printf("Saved in %s as known bugs, with the anomalies that each covers:\n   %s\n",
		result.File, strings.Join(accepted, "\n   "))
	if untried > 0 {
		fmt.Printf("The last session skipped %s. An existing bug that only those trigger will be reported as new.\n",
			render.Faults(untried))
	}
}
