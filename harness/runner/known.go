package runner

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/judge/core"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
)

// excuseKnown lets the saved test of an accepted finding pass, unless something else is harmed now. It also says when the
// finding is gone.
func excuseKnown(r *report.Result, s *scenario.Scenario) {
	if s.Finding == nil {
		return
	}
	known, isKnown := s.System.Accept.Get(s.Finding.Name)
	if !isKnown {
		return
	}
	if known.After.Len() == 0 {
		r.Entries = append(
			r.Entries,
			report.Entry{Kind: report.Note, Text: s.System.HowToRenew(s.Finding.Name), At: fileAndLine(s.At)},
		)
		return
	}
	checks := map[string]*step.Check{} // by file and line
	for _, each := range slices.Concat(s.Steps, s.Expect) {
		if c, isCheck := each.Action.(*step.Check); isCheck {
			checks[fileAndLine(each.At)] = c
		} else if group, isGroup := each.Action.(*step.Any); isGroup { // it fails only for the very end that was found
			for _, c := range group.Of {
				checks[fileAndLine(c.At)] = &step.Check{}
			}
		}
	}
	note := fmt.Sprintf("%s is accepted (%s)", s.Finding.Name, known.Reason)
	switch r.Known = s.Finding.Name; {
	case slices.ContainsFunc(r.Entries, didNotPass):
	case s.IsGuard():
		note = "this case only guards against a wrong fix of " + s.Finding.Name
	default:
		note, r.IsGone = scenario.HowToForget(s.Finding.Name), true
	}
	for i, entry := range r.Entries {
		if entry.Kind == report.Inconclusive {
			note = fmt.Sprintf(
				"%s can't be tested. If its call or write has changed, run `try`, which writes this test again or removes it",
				s.Finding.Name,
			)
		}
		if entry.Kind == report.Check && entry.Line.Verdict == check.Fail && mayFail(s, checks[entry.At], entry.Line) {
			r.Entries[i].Line.Verdict, r.Entries[i].Line.Title = check.Pass, "known to fail: "+entry.Line.Title
		}
	}
	r.Entries = append(r.Entries, report.Entry{Kind: report.Note, Text: note, At: fileAndLine(s.At)})
}

// knownWithoutRun completes the result of a test whose finding try has just shown.
func knownWithoutRun(r report.Result, s *scenario.Scenario) report.Result {
	known, _ := s.System.Accept.Get(s.Finding.Name)
	r.Known, r.Entries = s.Finding.Name, []report.Entry{
		{
			Kind: report.Check,
			At:   fileAndLine(s.At),
			Line: check.Line{
				Verdict:  check.Pass,
				Title:    "known to fail: " + s.Finding.Name,
				Expected: "known",
				Actual:   "known",
			},
		},
		{
			Kind: report.Note,
			At:   fileAndLine(s.At),
			Text: fmt.Sprintf(
				"%s is accepted (%s). `try` has just shown it, so this test has not run (--fresh runs it)",
				s.Finding.Name,
				known.Reason,
			),
		},
	}
	r.Judge()
	return r
}

// mayFail reports whether a check is about what the finding harms. A plain count must also be off in a direction that is accepted.
func mayFail(s *scenario.Scenario, c *step.Check, line check.Line) bool {
	if c == nil {
		return false
	}
	subject := cmp.Or(c.Effects.Value, c.Journal.Value)
	got, err := strconv.ParseInt(line.Actual, 10, 64)
	if subject != "" && !slices.Contains(s.Finding.Harms, subject) {
		return false
	} else if err != nil || c.Effects.Value == "" || c.Count == nil || c.With.Len() > 0 {
		return true
	}
	_, table, _ := strings.Cut(subject, ".")
	direction := "more"
	if got < c.Count.Min {
		direction = "fewer"
	}
	covers := func(summary string) bool {
		accepted := core.ParseSummary(summary)
		name, found, _ := strings.Cut(accepted.Name, ":")
		isOff := accepted.Direction == direction || found == core.Unpaid || found == core.Twice
		return (name == subject || name == table) && isOff || name == subject+"."+core.UndoneField
	}
	return slices.ContainsFunc(s.System.Accept.Entries, func(known yaml.Entry[scenario.Acceptance]) bool {
		return slices.ContainsFunc(known.Value.After.Entries, func(fault yaml.Entry[[]string]) bool {
			return slices.ContainsFunc(fault.Value, covers)
		})
	})
}
