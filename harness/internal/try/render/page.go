package render

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/trace"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
)

// drawRun draws a run for the HTML report. If isFinding is true, it includes the messages and the full trace.
func (r *renderer) drawRun(o *outcome, anomalies []oracle.Anomaly, isFinding bool) report.TrialRun {
	var differences []string
	for _, text := range append(listed(o.Open()), listed(o.Tolerated())...) {
		differences = append(differences, r.System.Conceal(text))
	}
	if why := cmp.Or(o.Inconclusive, o.NotTested); why != "" {
		differences = append([]string{"inconclusive: " + r.System.Conceal(why)}, differences...)
	}
	drawn := report.DrawRun(r.forStory(o, anomalies), r.baselineStory, differences, isFinding)
	if isFinding {
		drawn.Trace = strings.Join(trace.Lines(o.History.Final(r.System.Conceal)), "\n")
	}
	return drawn
}

// listed returns one line per distinct anomaly. A JSON document may differ in hundreds of fields, so all anomalies
// within one document share a line.
func listed(all []oracle.Anomaly) (texts []string) {
	document := func(d oracle.Anomaly) string {
		if column, _, isPart := strings.Cut(d.Field, "."); isPart {
			return d.Subject + " " + column + d.Rule
		}
		return ""
	}
	for i, d := range all {
		isSame := func(other oracle.Anomaly) bool { return document(d) != "" && document(other) == document(d) }
		text := d.Text()
		if slices.ContainsFunc(all[:i], isSame) || slices.Contains(texts, text) {
			continue
		}
		if more := len(all[i+1:]) - len(items.Without(all[i+1:], isSame)); more > 0 {
			text += fmt.Sprintf(" (and %d more in that document)", more)
		}
		if d.Rule != "" {
			text = "tolerated by the rule " + d.Rule + ": " + cmp.Or(d.Note(), text)
		}
		texts = append(texts, text)
	}
	return texts
}

// triedCell returns the cell for an injected fault in the HTML report's fault grid.
func (r *renderer) triedCell(o *outcome) report.TrialFault {
	cell := r.cellOf(o.Planned)
	cell.Run = r.drawRun(o, nil, false)
	hasNote := func(d oracle.Anomaly) bool { return d.Caveat != nil }
	switch {
	case o.Inconclusive != "":
		cell.Outcome = report.Unproved
	case len(o.Proven()) > 0:
		cell.Outcome = report.Failed
	case len(o.Questions()) > 0:
		cell.Outcome = report.Unsure
	case o.NotTested != "":
	case len(o.Accepted) > 0 || o.Note != "" || slices.ContainsFunc(o.Anomalies, hasNote):
		cell.Outcome = report.Noted
	default:
		cell.Outcome = report.Passed
	}
	return cell
}

func (r *renderer) cellOf(p plan.Planned) report.TrialFault {
	return report.TrialFault{
		Point:   r.Job.Prefix(": ") + r.System.Conceal(p.Where()),
		Kind:    p.Name,
		Words:   p.Description,
		Outcome: report.NotTried,
	}
}

// judgeCommand returns the `judge` command line for the try session saved in a directory.
func judgeCommand(lostreply, dir string) string {
	if filepath.Clean(dir) == project.FindDir() {
		return lostreply + " judge"
	}
	return lostreply + " judge --out " + report.ShellWord(dir)
}

// part wraps one job's report with the data needed to merge it with others and to draw it.
func (r *renderer) part(result Report, cells []report.TrialFault, o Output) Part {
	for _, list := range []*[]string{&result.NotCompared, &result.LeftOut, &result.NotTested} {
		for i, each := range *list {
			if each != "" {
				(*list)[i] = r.Job.Prefix(": ") + each
			}
		}
	}
	result.tidy(r.System.Conceal)
	p := Part{
		Report: result,
		Page:   report.Trial{Project: r.Loaded().Name.Value, Command: r.System.Conceal(o.CommandLine), Faults: cells},
	}
	for _, f := range result.Findings {
		f.drawn.Headline, f.drawn.Summary, f.drawn.Mistake = f.Headline, f.Title(), f.Mistake
		f.drawn.Again = o.Rerun.CommandFor(report.Result{File: f.File, Scenario: f.Name})
		detail := findingDetail{
			Rank: f.anomaly.ForOrder(), First: f.rank, Cause: f.cause, Drawn: f.drawn, IsStripes: r.Job.IsStripeJob(),
			HarmsStoredMoney: f.harmsStoredMoney,
			Jobs:             f.jobs, Site: f.site, Triggers: f.triggers,
		}
		for _, subject := range f.subjects {
			detail.Subjects = append(detail.Subjects, project.Checksum(subject)) // may contain a secret
		}
		for _, point := range f.points {
			detail.Points = append(detail.Points, project.Checksum(point))
		}
		p.Details = append(p.Details, detail)
	}
	for _, q := range result.Questions {
		p.Page.Questions = append(p.Page.Questions, report.TrialQuestion{Run: q.run})
	}
	for _, each := range inOrder(o.InShard(r.Applicable())) {
		addCell(&p.Page, r.cellOf(each))
	}
	for _, each := range inOrder(r.Applicable()) {
		p.All = append(p.All, r.cellOf(each))
	}
	return p
}

// Remark adds the messages that concern the whole session rather than one job.
func (p *Part) Remark(system *project.System, unusedRoles, warnings, notes []string) {
	p.Report.Unused, p.Report.Warnings, p.Report.Notes = unusedRoles, warnings, append(p.Report.Notes, notes...)
	p.Report.tidy(system.Conceal)
}

// Publish merges the results of all jobs and writes the HTML report. In a sharded session, it also writes the shard's
// result file for [Join]. Finding the source locations may execute runs.
func (o Output) Publish(parts []Part) (Report, error) {
	o.addLines(parts)
	joined, page := merge(parts)
	for _, each := range parts {
		page.Points = append(page.Points, each.Page.Points...)
	}
	err := joined.writePage(o.Folder, &page, o.Rerun.Command)
	if err == nil && o.Shards > 0 {
		err = o.saveShard(parts)
	}
	return joined, err
}

// Title returns the finding's summary, followed by the job's name if it has one: "1 order, 2 charges (job pay)".
func (f Finding) Title() string {
	if f.Job == "" {
		return f.Summary
	}
	return f.Summary + " (job " + f.Job + ")"
}

// inOrder sorts faults in place by the position of their injection point in the baseline.
func inOrder(all []plan.Planned) []plan.Planned {
	slices.SortStableFunc(all, func(a, b plan.Planned) int { return a.Request.Sequence - b.Request.Sequence })
	return all
}

// addCell adds a fault to the page's grid, with a row for its injection point if needed. It reports whether the fault
// was new.
func addCell(page *report.Trial, cell report.TrialFault) (isNew bool) {
	if !slices.Contains(page.Points, cell.Point) {
		page.Points = append(page.Points, cell.Point)
	}
	isSame := func(c report.TrialFault) bool { return c.Point == cell.Point && c.Words == cell.Words }
	if slices.ContainsFunc(page.Faults, isSame) {
		return false
	}
	page.Faults = append(page.Faults, cell)
	return true
}

// triedIn summarizes the injected faults by kind, as in "12 killed, 3 race".
func triedIn(faults []report.TrialFault) []string {
	counts := map[string]int{}
	for _, each := range faults {
		if each.Outcome != report.NotTried {
			counts[each.Kind]++
		}
	}
	var parts []string
	for _, kind := range plan.Kinds() {
		if counts[kind] > 0 {
			parts = append(parts, fmt.Sprint(counts[kind], " ", kind))
		}
	}
	return []string{cmp.Or(strings.Join(parts, ", "), "no fault")}
}

// writePage completes page with the findings, questions and verdict of r, and writes it to report.html in a directory.
// It sets r.PageFile.
func (r *Report) writePage(dir string, page *report.Trial, lostreply string) error {
	for _, f := range r.Findings {
		f.Also = nil
		f.drawn.Summary, f.drawn.Advice, f.drawn.Also = f.Title(), f.adviceLines(), f.stateLines(math.MaxInt)
		for _, row := range f.Rows {
			f.drawn.Also = append(f.drawn.Also, [2]string{"Row", row})
		}
		for _, each := range f.Differences {
			if !each.IsHeadline && !each.IsDeclared { // the others are already shown above
				f.drawn.Also = append(f.drawn.Also, [2]string{"Also", each.Text})
			}
		}
		page.Findings = append(page.Findings, f.drawn)
	}
	for _, q := range r.Questions {
		table := tableOf([]Question{q}, judgeCommand(lostreply, dir))
		page.Questions = append(page.Questions, report.TrialQuestion{Summary: q.Summary, Table: table, Run: q.run})
	}
	page.Verdict, page.Class, page.Kinds = r.verdict(), check.Pass.String(), plan.Kinds()
	page.Scope = []report.TrialList{
		{Heading: "Tried", Items: triedIn(page.Faults)}, {Heading: "Not tested", Items: r.NotTested},
		{Heading: "Inconclusive", Items: r.InconclusiveLines()}, {Heading: "Unused", Items: r.Unused},
		{Heading: "Warnings", Items: r.Warnings},
	}
	page.Lists = []report.TrialList{
		{Heading: "Known", Items: r.Known},
		{Heading: "Notes", Items: r.Notes},
		{Heading: "Compared", Items: r.Compared},
		{Heading: "Not compared", Items: r.NotCompared},
		{Heading: "Tolerated, by rule", Items: r.Tolerated},
		{Heading: "No fault injected, because", Items: r.LeftOut},
		{Heading: inventedHeading, Items: r.Invented},
		{Heading: "Stubbed responses", Items: r.Stubbed},
	}
	if len(r.Findings) > 0 {
		page.Class = check.Fail.String()
	} else if !r.isComplete() {
		page.Class = check.Inconclusive.String()
	}
	r.PageFile = filepath.Join(dir, project.PageFile)
	hidePageFromGit(dir)
	file, err := os.Create(r.PageFile)
	if err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return errors.Join(page.Write(file), file.Close())
}

// hidePageFromGit writes a .gitignore for the HTML report, unless the directory already has one. The report contains
// ids and timestamps, so it changes in every session. Errors are ignored: git then only lists one more file.
func hidePageFromGit(dir string) {
	file, err := os.OpenFile(filepath.Join(dir, ".gitignore"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return
	}
	_, _ = fmt.Fprintln(file, "/"+project.PageFile)
	_ = file.Close()
}
