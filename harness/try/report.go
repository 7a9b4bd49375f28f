package try

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/fakes"
	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/fault"
	"lostreply/harness/report"
	"lostreply/harness/story"
)

// reportFinding reports a finding at once, and writes a scenario for it. Outcomes with the same finding are reported once.
func (t *trial) reportFinding(o *outcome) error {
	if o.kind == nothing || o.kind == inconclusive || t.findings[o.finding()] != nil {
		return nil
	}
	shown := o.run.result
	shown.History = t.withoutHeartbeats(&shown)
	finding := &Finding{Headline: t.headline(o), Sum: o.sum, Story: story.Text(t.story(o, &shown))}
	finding.Why, finding.Fix = t.explain(o)
	t.findings[o.finding()] = finding
	var err error
	finding.File, err = t.write(o, fmt.Sprintf("# %s: %s. It fails until that is fixed.\n", finding.Headline, finding.Sum))
	t.Found(*finding)
	shown.Scenario, shown.Title = t.name(o), finding.Headline+", "+finding.Sum
	shown.System, shown.File, shown.Verdict = t.system.name, finding.File, check.Fail
	failed := check.Line{Verdict: check.Fail, Name: finding.Sum}
	shown.Entries = []report.Entry{{Kind: report.Check, At: finding.File, Line: failed}}
	t.shown = append(t.shown, shown)
	return err
}

// withoutHeartbeats returns a run's history with its heartbeats marked as idle: the events that also occur without work.
func (t *trial) withoutHeartbeats(of *report.Result) []fault.Event {
	programs := map[string]string{}
	for _, worker := range of.Workers {
		programs[worker.Name] = worker.Program
	}
	signs := t.quiet.heartbeats()
	history := slices.Clone(of.History) // nothing is removed: the steps refer to events by their index
	for i, e := range history {
		history[i].Idle = e.Idle || signs[programs[e.Worker]+" "+e.Label]
	}
	return history
}

// story is the story of a run. Its main lines are those that show the finding.
func (t *trial) story(o *outcome, of *report.Result) []story.Line {
	at := slices.IndexFunc(t.views, func(v view) bool { return v.name == o.of })
	shows := map[int]bool{} // by the events' sequence
	for _, e := range of.History {
		table, writes := story.Writes(e.Label)
		shows[e.Sequence] = e.Has(o.of) || at >= 0 && writes && table == t.views[at].table
	}
	lines := of.Story()
	for i, each := range lines {
		lines[i].Main = slices.ContainsFunc(each.Events, func(sequence int) bool { return shows[sequence] })
	}
	return lines
}

// draw writes a page with a picture of each finding, and returns its file.
func (t *trial) draw() (string, error) {
	name := filepath.Join(t.Folder, "report.html")
	if len(t.shown) == 0 {
		_ = os.Remove(name) // if an earlier try wrote one, it shows findings that are gone
		return "", nil
	}
	file, err := os.Create(name)
	if err != nil {
		return "", fmt.Errorf("draw the findings: %w", err)
	}
	html, err := report.FormatNamed("html")
	if err == nil {
		page := html.New(file, report.Options{Again: t.Again})
		for _, each := range t.shown {
			page.Result(each)
		}
		err = page.Close(report.End{Took: clock.Since(t.started)})
	}
	return name, errors.Join(err, file.Close())
}

// report sums up all outcomes, the worst first.
func (t *trial) report(all []*outcome) (Report, error) {
	r := Report{Tried: len(all), Findings: []Finding{}, Repeats: map[string]int{}}
	r.NotTested = append(slices.Clone(t.system.ignored), t.notTested...)
	slices.SortStableFunc(all, func(a, b *outcome) int { return cmp.Compare(a.kind, b.kind) })
	var findings []*Finding
	for _, each := range all {
		switch each.kind {
		case nothing:
			t.countRepeats(each, r.Repeats)
		case inconclusive:
			r.Doubts = append(r.Doubts, strings.Replace(each.attack.String(), ": ", ", ", 1)+": "+each.doubt)
		default:
			finding := t.findings[each.finding()]
			if finding.Times++; finding.Times == 1 {
				findings = append(findings, finding)
			}
		}
	}
	for _, each := range findings {
		r.Findings = append(r.Findings, *each)
	}
	if files, _ := filepath.Glob(t.fileOf("*")); len(files) == 1 && len(all) > 0 {
		_, err := t.write(all[0], "# `try` found no problem here. Keep this test to catch one later.\n")
		return r, err
	}
	return r, nil
}

// write writes the scenario of an outcome, and returns its file. If the name is taken by a scenario that it may not
// replace, it adds a number.
func (t *trial) write(o *outcome, comment string) (string, error) {
	for number := 1; ; number++ {
		name := t.name(o)
		if number > 1 {
			name = fmt.Sprintf("%s-%d", name, number)
		}
		text, file := signed(comment, t.text(name, t.title(o), o.attack, o.then, o.normal.expected)), t.fileOf(name)
		if there, err := os.ReadFile(file); err == nil && string(there) != text && !t.mayReplace(file, there, text) {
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
func (t *trial) countRepeats(o *outcome, into map[string]int) {
	for service, records := range o.run.calls {
		if slices.ContainsFunc(records, func(r fakes.Record) bool { return r.Replayed }) {
			into[t.current().ServiceName(service)]++
		}
	}
}
