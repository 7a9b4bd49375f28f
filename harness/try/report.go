package try

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
)

// reportFinding reports a finding at once, and writes a scenario for it. Outcomes with the same finding are reported
// once.
func (t *trial) reportFinding(o *outcome) error {
	if o.kind == noProblem || o.kind == inconclusive || t.findings[o.findingKey()] != nil {
		return nil
	}
	result := o.observation.result
	result.History = t.withoutHeartbeats(result.History)
	why, fix := t.explain(o)
	hide := t.secrets.Conceal
	result.Conceal(hide)
	finding := &Finding{
		Headline: t.headline(o), Summary: hide(o.summary), Why: hide(why), Fix: hide(fix),
		Story: t.concealAll(story.Text(t.story(o, &result))),
	}
	t.findings[o.findingKey()] = finding
	var err error
	finding.File, err = t.writeScenario(o,
		fmt.Sprintf("# %s: %s. This test fails whenever the worker has this bug.\n", finding.Headline, finding.Summary))
	t.Found(*finding)
	result.Scenario, result.Title = t.scenarioName(o), finding.Headline+", "+finding.Summary
	result.System, result.File, result.Verdict = t.system.name, finding.File, check.Fail
	failed := check.Line{Verdict: check.Fail, Title: finding.Summary}
	result.Entries = []report.Entry{{Kind: report.Check, At: finding.File, Line: failed}}
	t.findingRuns = append(t.findingRuns, result)
	return err
}

// withoutHeartbeats returns a run's history with its heartbeats marked as idle, so that the story omits them. They are
// not removed, because a step may refer to one.
func (t *trial) withoutHeartbeats(h history.History) history.History {
	programs, heartbeats := map[string]string{}, t.noJobRun.heartbeats()
	for _, worker := range h.Workers {
		programs[worker.Worker] = worker.Program
	}
	return h.Edit(func(op *history.Operation) {
		if heartbeats[programs[op.Worker]+" "+op.Label()] {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	})
}

// story is the story of a run. Its main lines are those that show the finding.
func (t *trial) story(o *outcome, result *report.Result) []story.Line {
	at := slices.IndexFunc(t.facts, func(f fact) bool { return f.name == o.subject })
	isMain := map[int]bool{} // by the events' sequence
	for _, e := range result.History.Events() {
		isMain[e.Sequence] = e.Has(o.subject) || at >= 0 && slices.Contains(e.Writes, t.facts[at].table)
	}
	lines := result.Story()
	for i, each := range lines {
		lines[i].Main = slices.ContainsFunc(each.Events, func(sequence int) bool { return isMain[sequence] })
	}
	return lines
}

// writePictures writes a page with a picture of each finding, and returns its file.
func (t *trial) writePictures() (string, error) {
	name := filepath.Join(t.Folder, "report.html")
	if len(t.findingRuns) == 0 {
		_ = os.Remove(name) // if an earlier try wrote one, it shows findings that are gone
		return "", nil
	}
	file, err := os.Create(name)
	if err != nil {
		return "", fmt.Errorf("draw the findings: %w", err)
	}
	page := report.NewHTML(file, report.Options{Rerun: t.Rerun})
	for _, each := range t.findingRuns {
		page.Result(each)
	}
	return name, errors.Join(page.Close(report.End{Took: clock.Since(t.started)}), file.Close())
}

// report sums up all outcomes, the worst first.
func (t *trial) report(all []*outcome) (Report, error) {
	r := Report{Tried: len(all), Findings: []Finding{}, Repeats: map[string]int{}}
	r.NotTested = t.concealAll(slices.Concat(t.system.ignored, t.notTested))
	slices.SortStableFunc(all, func(a, b *outcome) int { return cmp.Compare(a.kind, b.kind) })
	var findings []*Finding
	for _, each := range all {
		switch each.kind {
		case noProblem:
			t.countRepeats(each, r.Repeats)
		case inconclusive:
			what := strings.Replace(each.plannedFault.String(), ": ", ", ", 1) // the CLI splits at the first colon
			r.Inconclusive = append(r.Inconclusive, t.secrets.Conceal(what+": "+each.reason))
		default:
			finding := t.findings[each.findingKey()]
			if finding.Faults++; finding.Faults == 1 {
				findings = append(findings, finding)
			}
		}
	}
	for _, each := range findings {
		r.Findings = append(r.Findings, *each)
	}
	if files, _ := filepath.Glob(t.fileOf("*")); len(files) == 1 && len(all) > 0 { // only system.yaml
		_, err := t.writeScenario(all[0], "# `try` found no problem here. Keep this test to catch one later.\n")
		return r, err
	}
	return r, nil
}

// writeScenario writes the scenario of an outcome, and returns its file. If a file of that name exists and must not be
// replaced, the new name gets a number.
func (t *trial) writeScenario(o *outcome, comment string) (string, error) {
	for number := 1; ; number++ {
		name := t.scenarioName(o)
		if number > 1 {
			name = fmt.Sprintf("%s-%d", name, number)
		}
		file := t.fileOf(name)
		text := signed(comment, t.scenarioText(name, t.title(o), o.plannedFault, o.then, o.baseline.expected))
		if old, err := os.ReadFile(file); err == nil && string(old) != text && !t.mayReplace(file, old, text) {
			continue
		}
		t.written[file] = true
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			return file, fmt.Errorf("write the findings: %w", err)
		}
		return file, nil
	}
}

// countRepeats adds 1 for each service that got a call again with the same key.
func (t *trial) countRepeats(o *outcome, counts map[string]int) {
	for service, calls := range o.observation.calls {
		if slices.ContainsFunc(calls, func(op *history.Operation) bool { return op.Call.Replayed }) {
			counts[t.secrets.Conceal(t.loadedSystem().ServiceName(service))]++
		}
	}
}
