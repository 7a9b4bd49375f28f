package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/plain"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/scenario/yaml"
)

// Search lists the faults of a searching scenario.
type Search struct {
	// Horizon is how long each run lasted, apart from the time that its steps skipped.
	Horizon time.Duration `json:"horizon_ns"`
	// Faults is in the order of the fault table. It is empty if the run without a fault did not pass.
	Faults []SearchedFault `json:"faults"`
	// LeftOut has the planned faults that the scenario's `at` and `not_at`, or the command line, exclude.
	LeftOut []SearchedFault `json:"left_out,omitempty"`
	// Omitted describes the points for which no faults were planned. The result also has a note for each.
	Omitted []string `json:"-"`
	// IsQuick is true if it has only the faults of --quick. Quick counts those, and Total all that the scenario selects.
	IsQuick bool `json:"quick,omitempty"`
	Quick   int  `json:"quick_faults"`
	Total   int  `json:"all_faults"`
	// Estimate is how long one fault may add to the search, judging by the run without one.
	Estimate time.Duration `json:"-"`
}

// Size returns a text such as "quick: 74 of 263 faults", or "" for a complete search. s may be nil.
func (s *Search) Size() string {
	if s == nil || !s.IsQuick {
		return ""
	}
	return fmt.Sprintf("quick: %d of %d faults", s.Quick, s.Total)
}

// HasSearched reports whether r is that of a search that has planned faults.
func (r Result) HasSearched() bool { return r.Search != nil && len(r.Search.Faults) > 0 }

// SearchedFault is one fault of a search at one injection point.
type SearchedFault struct {
	// ID identifies the fault, for `show --fault` and --only.
	ID string `json:"id"`
	// Point is the name of the injection point, for the key `at`. Site also tells it from others with that name.
	Point string `json:"point"`
	Site  string `json:"-"`
	// Target is the store, service or program that receives the operation at the point, if there is one.
	Target string `json:"target,omitempty"`
	// Kind is a value of the scenario's key `faults`, such as "crash".
	Kind string `json:"kind"`
	// Text names the injection point and the fault, such as "worker, at POST /charges: lost reply".
	Text    string        `json:"text"`
	Outcome FaultOutcome  `json:"outcome"`
	Failed  []FailedCheck `json:"failed,omitempty"`
	// Why says why the fault is impossible, left out or not injected, or why its run is inconclusive.
	Why string `json:"why,omitempty"`
	// IsQuick is true if --quick injects it. Took is the real time of all its runs.
	IsQuick bool          `json:"quick,omitempty"`
	Took    time.Duration `json:"duration_ns,omitempty"`
	// IsRestored is true if a program of its run has started from an image.
	IsRestored bool `json:"restored,omitempty"`
	// Data has the tables, keys or services at the point. Turn is the fault's place in the order of runs.
	Data []string `json:"-"`
	Turn int      `json:"-"`
}

// FailedCheck is a check that has failed under a fault.
type FailedCheck struct {
	Title string `json:"title"`
	// Value is the actual value, or the rows that violate a property.
	Value   string `json:"value"`
	IsKnown bool   `json:"known,omitempty"`
}

// FaultOutcome is what became of one fault of a search.
type FaultOutcome string

// The outcomes of a fault of a search.
const (
	FaultPassed       FaultOutcome = "passed"
	FaultFailed       FaultOutcome = "failed"
	FaultKnown        FaultOutcome = "known" // all its failures are set aside
	FaultInconclusive FaultOutcome = "inconclusive"
	FaultImpossible   FaultOutcome = "impossible"   // its run shows that the programs rule it out
	FaultNotInjected  FaultOutcome = "not injected" // its run did not reach the injection point, for example
	FaultNotRun       FaultOutcome = "not run"      // the search ended early
	FaultLeftOut      FaultOutcome = "left out"     // only in Search.LeftOut
)

// Cause describes the faults of a search under which an entry does not pass.
type Cause struct {
	// ID, Kind and Text are those of one such fault. The entry comes from its run.
	ID   string `json:"id"`
	Kind string `json:"kind"`
	Text string `json:"text"`
	// Count is the number of all such faults, and Kinds and Points list their kinds and injection points.
	Count  int      `json:"count"`
	Kinds  []string `json:"kinds"`
	Points []string `json:"points"`
	// IDs has the ID of each of them.
	IDs []string `json:"-"`
	// Value is what all of them have, without what looks like an ID or a time. It is empty for an inconclusive entry.
	Value string `json:"value,omitempty"`
	// IsPartial is true if the search is not complete, so that further faults may fail.
	IsPartial bool `json:"-"`
	// Story is the timeline of that fault's run, and empty after the first few failures. Notes are the
	// warnings that only this run has.
	Story []string `json:"story"`
	Notes []string `json:"notes,omitempty"`
	// Recording is that of the same run. It is nil if there is no story.
	Recording *Recording `json:"-"`
}

// SetStory sets c.Story from a timeline without secrets.
func (c *Cause) SetStory(lines []story.Line) {
	c.Story = append([]string{}, story.Text(lines)...)
}

// summary counts the faults, as in "under 3 faults (crash, lost-reply) at pay.charge".
func (c *Cause) summary() string {
	count := fmt.Sprint(c.Count, " faults")
	if c.Count == 1 {
		count = "1 fault"
	}
	if c.IsPartial {
		count = "at least " + count
	}
	text := fmt.Sprintf("under %s (%s)", count, firstOf(c.Kinds))
	if c.Count > 1 {
		text += " at " + firstOf(c.Points)
	}
	return text
}

func firstOf(names []string) string {
	const shown = 6
	if len(names) > shown {
		names = append(names[:shown:shown], "…")
	}
	return strings.Join(names, ", ")
}

// causeLines explains the cause of an entry. It leaves out the story of a fault in told, and adds its own fault to that.
// told may be nil.
func causeLines(e Entry, told map[string]bool) []string {
	c, heading := e.Cause, e.Cause.summary()
	if e.Failure > 0 {
		heading = fmt.Sprintf("failure %d, %s", e.Failure, heading)
	}
	if c.Count > 1 {
		heading += ". For example"
	}
	if told[c.ID] {
		return []string{heading + ": the run of fault " + c.ID + " above"}
	}
	if told != nil {
		told[c.ID] = len(c.Story) > 0
	}
	lines := []string{heading + ":", fmt.Sprintf("%s   (fault %s)", c.Text, c.ID)}
	for _, line := range c.Story {
		lines = append(lines, "  "+line)
	}
	for _, note := range c.Notes {
		lines = append(lines, "note "+note)
	}
	return lines
}

// searchReport is the ShortReport of a search that has injected faults: a line for each check that holds and for each
// value with which one fails, and one run below the lines of each failure.
func searchReport(r Result) (lines []string) {
	told, all := map[string]bool{}, outcomes(r)
	var hints []string
	for i, o := range all {
		if o.verdict == check.Pass {
			lines = append(lines, o.passed())
			continue
		}
		lines = append(lines, fmt.Sprintf("%s %s   %s", o.word(), o.describe(), o.entry.At))
		lines = append(lines, indented(o.reasons())...)
		if hint := "note " + o.entry.Hint; o.entry.Hint != "" && !slices.Contains(hints, hint) {
			hints = append(hints, hint)
		}
		if continues := i+1 < len(all) && o.entry.Failure > 0 && all[i+1].entry.Failure == o.entry.Failure; continues {
			continue
		}
		if o.entry.Cause != nil {
			lines = append(lines, indented(causeLines(o.entry, told))...)
		}
		lines, hints = append(lines, indented(hints)...), nil
	}
	return append(lines, coverageLines(r)...)
}

// indented aligns lines with the text after a verdict.
func indented(lines []string) (all []string) {
	for _, line := range lines {
		all = append(all, "     "+line)
	}
	return all
}

// firstFault returns the ID of the first fault under which an entry does not pass, or "" if there is none.
func firstFault(r Result) string {
	for _, o := range notPassed(r) {
		if o.entry.Cause != nil {
			return o.entry.Cause.ID
		}
	}
	return ""
}

// HeldSoFar begins the note with the checks that no fault of an unfinished search has failed.
const HeldSoFar = "held so far: "

// ChecksHoldAtOnce is the text of the inconclusive entry of a search whose checks pass without any work.
const ChecksHoldAtOnce = "all checks hold before the programs have done any work, so this search can't notice lost work"

// DryRun describes a search that has only planned its faults: its points in the order of their first faults, its kinds,
// its most expensive tables, and its size. If verbose, it also lists each fault in order.
func DryRun(r Result, verbose bool) (lines []string) {
	const mostTables = 5
	faults := slices.SortedStableFunc(slices.Values(r.Search.Faults), func(a, b SearchedFault) int { return a.Turn - b.Turn })
	for i, f := range faults {
		if verbose {
			lines = append(lines, fmt.Sprintf("fault %4d %s %s: %s", i+1, f.ID, f.Kind, f.Text))
		}
	}
	tables := tally(faults, func(f SearchedFault) []string { return f.Data })
	slices.SortStableFunc(tables, func(a, b tallied) int { return b.all - a.all })
	for _, list := range []struct {
		word   string
		counts []tallied
	}{
		{"point", tally(faults, func(f SearchedFault) []string { return []string{f.Site} })},
		{"kind", tally(faults, func(f SearchedFault) []string { return []string{f.Kind} })},
		{"most", tables[:min(len(tables), mostTables)]},
	} {
		for _, each := range list.counts {
			lines = append(lines, fmt.Sprintf("%-5s %4d faults %4d quick  %s", list.word, each.all, each.quick, each.key))
		}
	}
	for _, entry := range r.Entries {
		if entry.Kind == Inconclusive && entry.Text == ChecksHoldAtOnce {
			lines = append(lines, "note it will be inconclusive: "+entry.Text)
			lines = append(lines, indented(entry.Context)...)
		}
		if entry.Kind == Unchecked || entry.Kind == Note && !strings.HasPrefix(entry.Text, HeldSoFar) {
			lines = append(lines, fmt.Sprintf("%s %s", entry.Kind, entry.Text))
			lines = append(lines, suggestionOf(entry)...)
		}
	}
	about := func(count int) string { return RoughDuration(r.Search.Estimate * time.Duration(count)) }
	if s := r.Search; len(faults) != s.Total && (!s.IsQuick || len(faults) != s.Quick) {
		lines = append(lines, fmt.Sprintf("faults %d with these flags, which take about %s", len(faults), about(len(faults))))
	}
	return append(lines, fmt.Sprintf("faults %d, which take about %s if none fails; %d with --quick, which take about %s",
		r.Search.Total, about(r.Search.Total), r.Search.Quick, about(r.Search.Quick)))
}

// tallied counts the faults that have a key.
type tallied struct {
	key        string
	all, quick int
}

// tally returns the keys of some faults in the order in which they first occur.
func tally(faults []SearchedFault, keysOf func(SearchedFault) []string) (counts []tallied) {
	for _, f := range faults {
		for _, key := range keysOf(f) {
			at := slices.IndexFunc(counts, func(each tallied) bool { return each.key == key })
			if at < 0 {
				at, counts = len(counts), append(counts, tallied{key: key})
			}
			if counts[at].all++; f.IsQuick {
				counts[at].quick++
			}
		}
	}
	return counts
}

// RoughDuration formats an estimate, such as "40s" or "12m".
func RoughDuration(d time.Duration) string {
	if d >= 100*time.Second {
		return yaml.DurationText(d.Round(time.Minute))
	}
	return fmt.Sprint(int(max(d.Round(time.Second), time.Second).Seconds()), "s")
}

// faultLines lists every fault of a search with its outcome.
func faultLines(search *Search) (lines []string) {
	for _, f := range search.Faults {
		line := fmt.Sprintf("fault %s %5.1fs %-12s %s: %s", f.ID, f.Took.Seconds(), f.Outcome, f.Kind, f.Text)
		var values []string
		for _, failed := range f.Failed {
			values = append(values, plain.Line(failed.Title)+" was "+failed.Value)
		}
		if why := cmp.Or(f.Why, strings.Join(values, "; ")); why != "" {
			line += " (" + why + ")"
		}
		if f.IsRestored {
			line += " [restored]"
		}
		lines = append(lines, line)
	}
	return lines
}

// coverageLines returns the count of a search's faults, and its notes. It is empty for any other scenario.
func coverageLines(r Result) (lines []string) {
	for _, entry := range r.Entries {
		if r.Search != nil && slices.Contains([]Kind{Unchecked, Faults, Note}, entry.Kind) {
			lines = append(lines, fmt.Sprintf("%s %s", entry.Kind, entry.Text))
			lines = append(lines, suggestionOf(entry)...)
		}
	}
	return lines
}

// suggestionOf returns the indented check that an entry of the kind Unchecked suggests. It is empty for other kinds.
func suggestionOf(entry Entry) []string {
	if entry.Kind != Unchecked {
		return nil
	}
	return indented(entry.Context)
}
