package harness

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// excuseKnown lets the saved test of an accepted finding pass, unless something else is harmed now. It also says when the
// finding is gone.
func excuseKnown(r *report.Result, s *scenario.Scenario) {
	if s.Finding == nil {
		return
	}
	reason, isKnown := s.System.Accept.Get(s.Finding.Name)
	if !isKnown {
		return
	}
	mayFail := map[string]bool{} // by file and line
	for _, each := range slices.Concat(s.Steps, s.Expect) {
		if c, isCheck := each.Action.(*step.Check); isCheck {
			subject := cmp.Or(c.Effects.Value, c.Journal.Value)
			mayFail[fileAndLine(each.At)] = subject == "" || slices.Contains(s.Finding.Harms, subject)
		}
	}
	note := fmt.Sprintf("%s is accepted (%s)", s.Finding.Name, reason)
	isGuard := s.Case == "phase="+string(history.Request) // it only catches a wrong fix, so it passes with the bug too
	if !slices.ContainsFunc(r.Entries, didNotPass) && !isGuard {
		note = fmt.Sprintf("%s is gone: remove it from `accept` in %s, so that it can't come back unseen", s.Finding.Name, s.System.File)
	}
	for i, entry := range r.Entries {
		if entry.Kind == report.Inconclusive {
			note = fmt.Sprintf("%s can't be tested. If your fix has removed its call or write, delete this test and its lines under `accept`", s.Finding.Name)
		}
		if entry.Kind == report.Check && entry.Line.Verdict == check.Fail && mayFail[entry.At] {
			r.Entries[i].Line.Verdict, r.Entries[i].Line.Title = check.Pass, "known to fail: "+entry.Line.Title
		}
	}
	r.Entries = append(r.Entries, report.Entry{Kind: report.Note, Text: note, At: fileAndLine(s.At)})
}
