package tell

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/verdict"
)

// drawRun draws a run for the page. A finding gets its messages too.
func (r *teller) drawRun(o *outcome, harms []judge.Harm, isFinding bool) report.TrialRun {
	var differences []string
	for _, text := range append(listed(o.Open()), listed(o.Excused())...) {
		differences = append(differences, r.System.Conceal(text))
	}
	if why := cmp.Or(o.Doubt, o.NotTested); why != "" {
		differences = append([]string{"not known: " + r.System.Conceal(why)}, differences...)
	}
	return report.DrawRun(r.forStory(o, harms), r.baselineStory, differences, isFinding)
}

// listed returns the texts of differences. A document may differ in hundreds of fields, so it gets only one line.
func listed(all []judge.Harm) (texts []string) {
	document := func(d judge.Harm) string {
		if column, _, isPart := strings.Cut(d.Field, "."); isPart {
			return d.Subject + " " + column + d.Rule
		}
		return ""
	}
	for i, d := range all {
		isSame := func(other judge.Harm) bool { return document(d) != "" && document(other) == document(d) }
		if slices.ContainsFunc(all[:i], isSame) || slices.Contains(texts, d.Text) {
			continue
		}
		if more := len(all[i+1:]) - len(slices.DeleteFunc(slices.Clone(all[i+1:]), isSame)); more > 0 {
			d.Text += fmt.Sprintf(" (and %d more in that document)", more)
		}
		if d.Rule != "" {
			d.Text = "excused by the rule " + d.Rule + ": " + cmp.Or(d.Note, d.Text)
		}
		texts = append(texts, d.Text)
	}
	return texts
}

// triedCell returns a fault that was tried for the page's grid.
func (r *teller) triedCell(o *outcome) report.TrialFault {
	cell := r.cellOf(o.Planned)
	cell.Run = r.drawRun(o, nil, false)
	switch {
	case o.Doubt != "":
		cell.Outcome = report.Unproved
	case len(o.Proven()) > 0:
		cell.Outcome = report.Failed
	case len(o.Questions()) > 0:
		cell.Outcome = report.Unsure
	case o.NotTested != "":
	case len(o.Accepted) > 0 || o.Note != "" || slices.ContainsFunc(o.Harms, func(d judge.Harm) bool { return d.Note != "" }):
		cell.Outcome = report.Noted
	default:
		cell.Outcome = report.Passed
	}
	return cell
}

func (r *teller) cellOf(p plan.Planned) report.TrialFault {
	return report.TrialFault{
		Point:   r.Job.Prefix(": ") + r.System.Conceal(p.Where()),
		Kind:    p.Name,
		Words:   p.Words,
		Outcome: report.NotTried,
	}
}

// Ends returns what else a reader should know about how the finding's runs end, each with its heading.
func (f Finding) Ends() (lines [][2]string) {
	for _, each := range f.Serial {
		lines = append(lines, [2]string{"Apart", each})
	}
	if f.Books != "" {
		lines = append(lines, [2]string{"End", f.Books})
	}
	const shown = 3 // they are in order, the worst first
	for i, each := range f.Also {
		if more := len(f.Also) - i; i == shown && more > 1 {
			lines = append(lines, [2]string{"Also", fmt.Sprintf("%d more, which --json lists", more)})
			break
		}
		lines = append(lines, [2]string{"Also", each})
	}
	if f.Repeats != "" {
		lines = append(lines, [2]string{"Note", f.Repeats})
	}
	return lines
}

// Verdict returns the result in one sentence.
func (r *Report) Verdict() string {
	var headlines []string
	for _, each := range r.Findings {
		if !slices.Contains(headlines, each.Headline) {
			headlines = append(headlines, each.Headline)
		}
	}
	switch {
	case len(r.Findings) == 1:
		return fmt.Sprintf("With %s, there is one finding: %s.", Faults(r.Tried), headlines[0])
	case len(r.Findings) > 1:
		return fmt.Sprintf("With %s, there are %d findings: %s.", Faults(r.Tried), len(r.Findings),
			strings.Join(headlines, ", "))
	case len(r.Questions) > 0:
		return fmt.Sprintf(
			"With %s, there is no finding so far. The verdict depends on %s.",
			Faults(r.Tried),
			Questions(len(r.Questions)),
		)
	case r.Judged == 0:
		return "There is no verdict, as no fault was judged."
	case !r.isComplete():
		return fmt.Sprintf(
			"There is no verdict: nothing was found with %d of %d faults, but see below.",
			r.Judged,
			r.Planned+r.BeyondLimit,
		)
	case len(r.Known) > 0:
		return fmt.Sprintf("Nothing new was found with %d of %d faults.", r.Judged, r.Tried+r.BeyondLimit)
	case r.BeyondLimit > 0:
		return fmt.Sprintf("Nothing was found with %d of %d faults.", r.Judged, r.Tried+r.BeyondLimit)
	}
	return "Nothing was found with " + Faults(r.Judged) + "."
}

func (r *Report) isComplete() bool {
	return r.Status == verdict.Passed && len(r.Unused) == 0
}

// Faults returns a text such as "1 fault" or "20 faults".
func Faults(count int) string {
	if count == 1 {
		return "1 fault"
	}
	return fmt.Sprint(count, " faults")
}

// Questions returns a text such as "1 question".
func Questions(count int) string { return strings.Replace(Faults(count), "fault", "question", 1) }

// JudgeCommand returns the command that judges the try in a folder again.
func JudgeCommand(lostreply, folder string) string {
	if filepath.Clean(folder) == DefaultFolder {
		return lostreply + " judge"
	}
	return lostreply + " judge --out " + report.ShellWord(folder)
}

// DefaultFolder is the usual Options.Folder.
const DefaultFolder = "lostreply-tests"

// part adds what it takes to join and draw a report.
func (r *teller) part(result Report, cells []report.TrialFault, o Output) Part {
	for _, list := range []*[]string{&result.SetAside, &result.LeftOut, &result.NotTested} {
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
			Rank: f.difference.ForOrder(), First: f.rank, Cause: f.cause, Drawn: f.drawn, IsStripes: r.Job.IsStripes(),
		}
		for _, subject := range f.subjects {
			detail.Subjects = append(detail.Subjects, project.Checksum(subject)) // it may have a secret
		}
		for _, point := range f.points {
			detail.Points = append(detail.Points, project.Checksum(point))
		}
		p.Details = append(p.Details, detail)
	}
	for _, q := range result.Questions {
		p.Page.Questions = append(p.Page.Questions, report.TrialQuestion{Run: q.run})
		p.Asked = append(p.Asked, q.cause)
	}
	for _, each := range inOrder(o.InShard(r.Applicable())) {
		addCell(&p.Page, r.cellOf(each))
	}
	for _, each := range inOrder(r.Applicable()) {
		p.All = append(p.All, r.cellOf(each))
	}
	return p
}

// Remark adds what concerns all jobs of a try.
func (p *Part) Remark(system *project.System, mistakes, notes []string) {
	p.Report.Unused, p.Report.Notes = mistakes, append(p.Report.Notes, notes...)
	p.Report.tidy(system.Conceal)
}

// Publish joins the results of the jobs and writes the page. For a shard, it also writes what Join needs.
func (o Output) Publish(parts []Part) (Report, error) {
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

// Title is the summary, with the name of the job if that has one.
func (f Finding) Title() string {
	if f.Job == "" {
		return f.Summary
	}
	return f.Summary + " (job " + f.Job + ")"
}

// inOrder sorts faults by the job's steps.
func inOrder(all []plan.Planned) []plan.Planned {
	slices.SortStableFunc(all, func(a, b plan.Planned) int { return a.Request.Sequence - b.Request.Sequence })
	return all
}

// addCell adds a fault and its row to the grid, unless they are there. It reports whether the fault is new.
func addCell(page *report.Trial, cell report.TrialFault) (isNew bool) {
	if !slices.Contains(page.Points, cell.Point) {
		page.Points = append(page.Points, cell.Point)
	}
	if slices.ContainsFunc(
		page.Faults,
		func(c report.TrialFault) bool { return c.Point == cell.Point && c.Words == cell.Words },
	) {
		return false
	}
	page.Faults = append(page.Faults, cell)
	return true
}

const pageFile = "report.html"

// writePage adds the verdict to a page with findings and faults, and writes it into a folder.
func (r *Report) writePage(folder string, page *report.Trial, lostreply string) error {
	for _, f := range r.Findings {
		f.drawn.Also = append(f.Ends(), f.Lines(lostreply)...)
		page.Findings = append(page.Findings, f.drawn)
	}
	for _, q := range r.Questions {
		drawn := report.TrialQuestion{
			Summary: q.Summary,
			Mistake: q.Mistake,
			Advice:  q.Lines(lostreply),
			Run:     q.run,
			Answers: q.Commands(JudgeCommand(lostreply, folder)),
		}
		drawn.Sentence, drawn.Conditions = q.Conditions()
		page.Questions = append(page.Questions, drawn)
	}
	page.Verdict, page.Class, page.Kinds = r.Verdict(), check.Pass.String(), plan.Kinds()
	page.Lists = []report.TrialList{
		{Heading: "Known", Items: r.Known}, {Heading: "Unused", Items: r.Unused},
		{Heading: "Inconclusive", Items: r.Inconclusive}, {Heading: "Not tested", Items: r.NotTested},
		{Heading: "Notes", Items: r.Notes}, {Heading: "Compared", Items: r.Compared},
		{Heading: "Set aside", Items: r.SetAside}, {Heading: "Excused, by rule", Items: r.Excused},
		{Heading: "No fault, because", Items: r.LeftOut}, {Heading: "Replies made up", Items: r.MadeUp},
	}
	if len(r.Findings) > 0 {
		page.Class = check.Fail.String()
	} else if !r.isComplete() {
		page.Class = check.Inconclusive.String()
	}
	r.Picture = filepath.Join(folder, pageFile)
	// The page has the ids and times of its runs, so it is never the same twice.
	if ignored, err := os.OpenFile(
		filepath.Join(folder, ".gitignore"),
		os.O_WRONLY|os.O_CREATE|os.O_EXCL,
		0o644,
	); err == nil {
		_, _ = fmt.Fprintln(ignored, "/"+pageFile) // without it, git only shows one more file
		_ = ignored.Close()
	}
	file, err := os.Create(r.Picture)
	if err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return errors.Join(page.Write(file), file.Close())
}
