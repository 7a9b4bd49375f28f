package tell

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"
	"text/tabwriter"
	"time"

	"lostreply/harness/try/verdict"
)

// Printer words results for a terminal or a log.
type Printer struct {
	// Command is how the user starts lostreply, such as "./run.sh". Folder is Output.Folder.
	Command, Folder string
	// Variant is the variant of the system that was tried; empty for none.
	Variant string
	// Verbose adds what each rule has excused, and what gets no fault.
	Verbose bool
	// HasAsked leaves out the stories of the questions, as the user has just seen them.
	HasAsked bool
}

// Result returns all that a try prints at its end: the findings, the questions, and the verdict.
func (p Printer) Result(r Report) string {
	out := &strings.Builder{}
	for _, each := range r.Findings {
		fmt.Fprintln(out, each.Text(p.Command))
	}
	for _, each := range r.Questions {
		p.printQuestion(out, each)
	}
	fmt.Fprintln(out)
	if r.Status != verdict.Failed {
		fmt.Fprintln(out, r.headline())
	}
	p.printGrounds(out, r)
	if len(r.Findings) > 0 { // they come last, since they are what to do next
		p.printTests(out, r)
	}
	return out.String()
}

// Text is all that a finding says, after an empty line. Lostreply is the command that starts it.
func (f Finding) Text(lostreply string) string {
	return storyText(f.Headline+"   "+f.Title(), f.Mistake, f.Story, append(f.Ends(), f.Lines(lostreply)...))
}

// UnfinishedText is Text for work that may yet be done. It gives no advice, as there may be no mistake.
func (f Finding) UnfinishedText() string {
	note := [2]string{"Note", "after the other faults, it gets up to 32 days"}
	return storyText(Unfinished+":   "+f.Title(), "", f.Story, [][2]string{note})
}

// Text is the headline of a question and its story, after an empty line. Lostreply is the command that starts it.
func (q Question) Text(lostreply string) string {
	return storyText("UNSURE   "+q.Summary, q.Mistake, q.Story, q.Lines(lostreply))
}

// storyText puts a headline and a mistake above a story, and lines with headings below it.
func storyText(headline, mistake string, story []string, below [][2]string) string {
	top := strings.TrimRight(fmt.Sprintf("\n%-64s   %s", headline, mistake), " ")
	text := strings.Join(append([]string{top}, story...), "\n   ")
	if len(below) > 0 {
		text += "\n"
	}
	for _, each := range below {
		text += fmt.Sprintf("\n   %-5s %s", each[0], each[1])
	}
	return text
}

// printQuestion prints a question with the commands that answer it.
func (p Printer) printQuestion(out io.Writer, q Question) {
	if p.HasAsked {
		fmt.Fprintln(out, "\nUNSURE   "+q.Summary)
	} else {
		fmt.Fprintln(out, q.Text(p.Command)+"\n")
	}
	sentence, conditions := q.Conditions()
	fmt.Fprintln(out, "   "+strings.Join(append([]string{sentence}, conditions...), "\n      "))
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	for _, each := range q.Commands(JudgeCommand(p.Command, p.Folder)) {
		fmt.Fprintf(table, "   %s:\t%s\n", each[0], each[1])
	}
	_ = table.Flush() // as with all other output
}

// headline returns the verdict on a try without findings.
func (r *Report) headline() string {
	passed := "NOTHING FOUND"
	if len(r.Known) > 0 {
		passed = "NOTHING NEW"
	}
	switch {
	case r.Status == verdict.Unfinished:
		return fmt.Sprintf("INTERRUPTED: nothing was found with %d of %d faults", r.Judged, r.Planned)
	case r.Status == verdict.Unsure:
		return fmt.Sprintf("NO VERDICT YET: nothing else was found with %s. Answer %s, see above.\nPictures: %s",
			r.extent(), Questions(len(r.Questions)), r.Picture)
	case r.Judged == 0:
		return "NO VERDICT: no fault was judged"
	case !r.isComplete():
		return fmt.Sprintf("NO VERDICT: nothing was found with %s, but see below", r.extent())
	}
	return passed + " with " + r.extent()
}

// printGrounds prints what the verdict rests on, and what it leaves open.
func (p Printer) printGrounds(out io.Writer, r Report) {
	printList := func(heading string, items ...string) {
		for _, each := range items {
			if each != "" {
				fmt.Fprintf(out, "   %s %s\n", heading, each)
			}
		}
	}
	if len(r.Findings) == 0 { // otherwise only the page has these
		printList("Compared:", strings.Join(r.Compared, ", "))
		printList("Replies made up:", cmp.Or(strings.Join(r.MadeUp, ", "), "none"))
		printList("Set aside:", r.SetAside...)
	}
	if p.Verbose {
		printList("Excused by the rule", r.Excused...)
		printList("No fault, because", r.LeftOut...)
	}
	if r.Warm > 0 {
		printList("Runs:", fmt.Sprintf("%d warm, %d cold, without the cold repeats of findings "+
			"(--cold starts your programs anew for each fault)", r.Warm, r.Tried-r.Warm))
	}
	printList("Note:", r.Notes...)
	printList("Not tested:", r.NotTested...)
	printList("Known:", r.Known...)
	printList("Inconclusive:", onceForEachReason(r.Inconclusive)...)
	printList("Unused:", r.Unused...)
}

// printTests prints a line for each finding, with the command that runs its test.
func (p Printer) printTests(out io.Writer, r Report) {
	if r.Tried < r.Planned {
		fmt.Fprintf(out, "   Interrupted: %d of %d faults were not tried\n", r.Planned-r.Tried, r.Planned)
	}
	variant := ""
	if p.Variant != "" {
		variant = " --variant " + p.Variant
	}
	for _, each := range r.Findings {
		when := fmt.Sprintf("with %d of the %d faults", each.Faults, r.Judged)
		if each.Faults == 0 {
			when = "without any fault"
		}
		if len(r.Findings) > 1 || each.Job != "" {
			when += ": " + each.Title()
		}
		fmt.Fprintf(out, "%s %s.   Run it again: %s %s%s\n", each.Headline, when, p.Command, each.File, variant)
	}
	if len(r.Questions) > 0 {
		fmt.Fprintf(out, "And %s, see above.\n", Questions(len(r.Questions)))
	}
	fmt.Fprintln(out, "Pictures: "+r.Picture)
}

// onceForEachReason takes lines of the form "FAULT: REASON", and keeps the first one for each reason. That counts the
// others: "FAULT (and 2 more): REASON".
func onceForEachReason(faults []string) (lines []string) {
	times := map[string]int{} // by reason
	for _, each := range faults {
		_, why, _ := strings.Cut(each, ": ")
		times[why]++
	}
	for _, each := range faults {
		what, why, _ := strings.Cut(each, ": ")
		if more := times[why] - 1; more > 0 {
			what += fmt.Sprintf(" (and %d more)", more)
		}
		if times[why] > 0 {
			lines = append(lines, what+": "+why)
		}
		times[why] = 0
	}
	return lines
}

// Seconds returns a length of time as reports have it.
func Seconds(length time.Duration) int { return int(math.Ceil(length.Seconds())) }

// lengthOf returns a rough length of time, such as "4 min" or "3 h".
func lengthOf(seconds int) string {
	minutes := max(1, (seconds+30)/60)
	if minutes < 100 {
		return fmt.Sprint(minutes, " min")
	}
	return fmt.Sprint((minutes+30)/60, " h")
}

// extent says how many faults were judged, and what the rest would take: "96 of 814 faults (--all takes about 3 h more)".
func (r *Report) extent() string {
	all := r.Planned + r.BeyondLimit + r.Extra - r.Impossible
	switch {
	case r.Judged == all:
		return Faults(all)
	case r.Extra > 0:
		return fmt.Sprintf("%d of %d faults (--all takes about %s more)", r.Judged, all, lengthOf(r.SecondsForRest))
	case r.BeyondLimit > 0:
		return fmt.Sprintf("%d of %d faults (the rest take about %s)", r.Judged, all, lengthOf(r.SecondsForRest))
	}
	return fmt.Sprintf("%d of %d faults", r.Judged, all)
}
