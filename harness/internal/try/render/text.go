package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/verdict"
)

// Printer formats results for a terminal or a log.
type Printer struct {
	// Command is how the user invokes lostreply, such as "./run.sh". Folder is the session's output directory.
	Command, Folder string
	// Variant names the variant in system.yaml that was tested, if any.
	Variant string
	// Verbose adds the stories of the questions, and lists the items that are otherwise only counted.
	Verbose bool
}

// linesOfFinding is the line budget of a printed finding, including the empty line before it.
const linesOfFinding = 20

// Result returns the final output of `try`: the findings, the questions, and the verdict.
func (p Printer) Result(r Report) string {
	var lines []string
	for _, each := range r.Findings {
		lines = append(lines, p.Finding(each))
	}
	if p.Verbose {
		for _, each := range r.Questions {
			lines = append(lines, each.Text())
		}
	}
	if len(r.Questions) > 0 {
		lines = append(lines, "", p.questionTable(r))
	}
	lines = slices.Concat(lines, []string{""}, p.scopeLines(r), p.ending(r))
	return strings.Join(lines, "\n") + "\n"
}

// Finding formats a finding with its timeline and advice, preceded by an empty line.
func (p Printer) Finding(f Finding) string {
	lines := append([]string{""}, headlineOf(f.Headline, f.Title(), f.Mistake)...)
	for _, row := range f.Rows {
		lines = append(lines, story.Cut("   | "+row, Width))
	}
	lines = slices.Concat(lines, indented(f.Story), []string{""})
	var advice []string
	for _, each := range f.adviceLines() {
		advice = append(advice, labelled(each)...)
	}
	if f.File != "" {
		advice = append(advice, "   Test  "+p.testCommand(f))
	}
	room := linesOfFinding - len(lines) - len(advice)
	if room < 0 {
		lines = lines[:len(lines)-1] // drop the empty line
	}
	for _, each := range f.stateLines(room) {
		lines = append(lines, story.Cut(fmt.Sprintf("   %-5s %s", each[0], each[1]), Width))
	}
	return strings.TrimRight(strings.Join(append(lines, advice...), "\n"), "\n")
}

func (p Printer) testCommand(f Finding) string {
	if p.Variant != "" {
		return p.Command + " " + f.File + " --variant " + p.Variant
	}
	return p.Command + " " + f.File
}

// Announcement returns the one-line log message for a new finding, such as "CHARGED TWICE: 1 order, 2 charges".
func (f Finding) Announcement() string { return f.Headline + ": " + f.Title() }

// headlineOf wraps a headline, and puts the mistake's name after the last line so that it does not split the sentence.
func headlineOf(capitals, summary, mistake string) []string {
	const mistakeColumn = 64
	lines := wrap(capitals+"   ", summary, Width-len(mistake)-len(gap))
	last := len(lines) - 1
	lines[last] = strings.TrimRight(fmt.Sprintf("%-*s%s%s", mistakeColumn, lines[last], gap, mistake), " ")
	return lines
}

// labelled formats a {heading, text} pair, such as a Why, as wrapped lines.
func labelled(line [2]string) []string { return wrap(fmt.Sprintf("   %-5s ", line[0]), line[1], Width) }

const inventedHeading = "Reads with an invented response, and how to supply the real one"

// scopeLines lists what prevents a verdict. With Verbose, it also lists what was compared, tolerated and skipped.
func (p Printer) scopeLines(r Report) (lines []string) {
	list := func(heading string, items ...string) {
		for _, each := range items {
			if each != "" {
				lines = append(lines, Wrap("   ", heading+" "+each)...)
			}
		}
	}
	doubts := onceForEachReason(r.Inconclusive)
	if p.Verbose {
		list("Compared:", strings.Join(r.Compared, ", "))
		list("Stubbed responses:", cmp.Or(strings.Join(r.Stubbed, ", "), "none"))
		list("Not compared:", r.NotCompared...)
		list("Tolerated by the rule", r.Tolerated...)
		list("No fault injected, because", r.LeftOut...)
		list("Note:", r.Notes...)
		list("Not tested:", r.NotTested...)
		list("Known:", r.Known...)
	} else if len(r.Findings) > 0 { // keep the focus on the findings; restLine counts these
		doubts = nil
	}
	if len(r.Invented) > 0 { // not wrapped, so that each flag can be copied
		lines = slices.Concat(lines, []string{"   " + inventedHeading + ":"}, indented(indented(r.Invented)))
	}
	list("Inconclusive:", doubts...)
	list("Unused:", r.Unused...)
	list("Warning:", r.Warnings...)
	return lines
}

// ending returns up to five closing lines of the output. The last one is the verdict.
func (p Printer) ending(r Report) (lines []string) {
	if !p.Verbose {
		lines = slices.DeleteFunc([]string{r.gapLine(), r.restLine()}, func(line string) bool { return line == "" })
	}
	if at := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Mistake != "" }); at >= 0 {
		lines = append(lines, "Bug pattern details: "+p.Command+" explain "+r.Findings[at].Mistake)
	}
	return append(lines, "Report: "+r.PageFile, r.verdict())
}

// gapLine returns the "Not tested" line, which names the most severe coverage gap and counts the others.
func (r *Report) gapLine() string {
	if r.WorstGap.Text == "" {
		return ""
	}
	more := ""
	if others := len(r.NotTested) - 1; others > 0 {
		more = fmt.Sprintf(", and %d more (-v)", others)
	}
	line, room := "Not tested: "+r.WorstGap.Text, Width-len(more)
	return story.Cut(line, room) + more
}

// restLine returns the "Also" line, which counts the other items that -v would list.
func (r *Report) restLine() string {
	var parts []string
	add := func(count int, noun string) {
		if count > 0 {
			parts = append(parts, counted(count, noun))
		}
	}
	if len(r.Findings) > 0 {
		add(len(r.Inconclusive), "inconclusive result")
	}
	add(len(r.Known), "known bug")
	add(len(r.Gone), "fixed bug")
	add(len(r.Notes), "note")
	if len(parts) == 0 {
		return ""
	}
	return "Also: " + strings.Join(parts, ", ") + " (-v)"
}

// verdict returns the result in one line, such as "NOTHING FOUND with 96 faults".
func (r *Report) verdict() string {
	switch {
	case r.Status == verdict.Failed:
		return r.tally() + ", with " + r.extent()
	case r.Status == verdict.Unfinished:
		return "INTERRUPTED: no confirmed finding with " + r.extent()
	case r.Status == verdict.Unsure:
		return "NO VERDICT YET: " + r.tally() + ", with " + r.extent()
	case r.Judged == 0:
		return "NO VERDICT: no fault was judged"
	case !r.isComplete():
		return "NO VERDICT: nothing was found with " + r.extent() + ", but see above"
	case len(r.Known) > 0:
		return "NOTHING NEW with " + r.extent()
	}
	return "NOTHING FOUND with " + r.extent()
}

func (r *Report) isComplete() bool { return r.Status == verdict.Passed && len(r.Unused) == 0 }

// tally returns a text such as "1 finding and 3 questions".
func (r *Report) tally() string {
	findings, questions := counted(len(r.Findings), "finding"), counted(len(r.Questions), "question")
	switch {
	case len(r.Questions) == 0:
		return findings
	case len(r.Findings) == 0:
		return questions
	}
	return findings + " and " + questions
}

// extent describes how many faults were judged and how long the rest would take, as in "96 of 814 faults (--all takes
// about 3 h more)".
func (r *Report) extent() string {
	all := r.Planned + r.BeyondLimit + r.Extra - r.Impossible
	some := fmt.Sprintf("%d of %s", r.Judged, Faults(all))
	why := ""
	if r.IsOutOfTime {
		why = "--time ran out; "
	}
	switch {
	case r.Judged == all:
		return Faults(all)
	case r.Tried < r.Planned && r.Status != verdict.Unfinished:
		return some + " (try was interrupted)"
	case r.Extra > 0:
		return fmt.Sprintf("%s (%s--all takes about %s more)", some, why, roughDuration(r.SecondsForRest))
	case r.BeyondLimit > 0:
		return fmt.Sprintf("%s (%sthe rest take about %s)", some, why, roughDuration(r.SecondsForRest))
	}
	return some
}

// onceForEachReason formats only the first result with each reason, and counts the others, as in
// "FAULT (and 2 more): REASON".
func onceForEachReason(results []verdict.InconclusiveResult) (lines []string) {
	counts := map[string]int{}
	for _, each := range results {
		counts[each.Reason]++
	}
	for _, each := range results {
		count := counts[each.Reason]
		if count > 1 {
			each.Subject += fmt.Sprintf(" (and %d more)", count-1)
		}
		if count > 0 {
			lines = append(lines, each.String())
		}
		delete(counts, each.Reason)
	}
	return lines
}
