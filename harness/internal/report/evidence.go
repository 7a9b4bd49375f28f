package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// Evidence renders a result as deterministic text for a golden file: the scenario, the checks, the held events, and the
// named events of each worker. Equal runs produce equal bytes on any machine.
//
// A search has no events and no count of faults, so that a harmless new query does not change its evidence.
func Evidence(r Result) []byte {
	var text strings.Builder
	line := func(format string, arguments ...any) { fmt.Fprintf(&text, format+"\n", arguments...) }
	line("CASE %s :: %s", r.Scenario, r.Title)
	line("system %s", r.System)
	if r.Version != "" {
		line("version %s", r.Version)
	}
	if r.Variant != "" {
		line("variant %s", r.Variant)
	}
	if r.Search != nil {
		line("horizon %s", yaml.DurationText(r.Search.Horizon))
	}
	for _, entry := range r.Entries {
		switch entry.Kind {
		case Check, Inconclusive:
			line("  %s", outcomeOf(entry).statement())
			if entry.Cause != nil && entry.Line.Known == "" {
				line("    first under the kind %s", entry.Cause.Kind)
			}
		case Held, Sent:
			line("  %s %s", entry.Kind, entry.Text)
		}
	}
	for _, limit := range r.Limits {
		line("  not proved: %s", limit)
	}
	for _, worker := range r.History.Workers {
		if events := namedEvents(r, worker); events != "" && r.Reproduction == nil && r.Search == nil {
			line("events %s: %s", worker.WorkerID, events)
		}
	}
	line("VERDICT %s", r.Verdict)
	return []byte(normalise(text.String()))
}

var (
	uuidPattern    = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)
	timePattern    = regexp.MustCompile(`\d{4}-\d{2}-\d{2}[T ]\d{2}:\d{2}:\d{2}(\.\d+)?(Z|[+-]\d{2}(:?\d{2})?)?`)
	addressPattern = regexp.MustCompile(`127\.0\.0\.1:\d+`)
)

// normalise replaces what differs between two equal runs. UUIDs become numbers, in the order in which they first
// appear. Times and loopback addresses become a word.
func normalise(text string) string {
	numbers := map[string]int{}
	text = uuidPattern.ReplaceAllStringFunc(text, func(id string) string {
		if numbers[id] == 0 {
			numbers[id] = len(numbers) + 1
		}
		return fmt.Sprintf("<id %d>", numbers[id])
	})
	text = timePattern.ReplaceAllString(text, "<time>")
	return addressPattern.ReplaceAllString(text, "<address>")
}

// namedEvents lists a worker's events that have a name, without those that depend on time:
//   - all events of a worker that ran beside another one without a breakpoint
//   - empty polls, and a request that had no reply at the end
//   - events after the last breakpoint, if the worker still ran at the last check
//   - requests to another program of the system, in a protocol that lostreply does not know
func namedEvents(r Result, worker history.Worker) string {
	if worker.Competes {
		return ""
	}
	polls := map[string]bool{} // the names of the operations that are polls
	kept := r.History.Of(worker.WorkerID).Where(func(op *history.Operation) bool {
		if len(op.Names) > 0 && op.Reply.Idle && !op.Request.Idle {
			polls[op.Names[0]] = true
		}
		idle := op.Request.Idle || op.Reply.Idle
		return len(op.Names) > 0 && !idle && !op.Opaque && !(op.Kind == history.Exit && worker.StillRunning())
	}).Events()
	if worker.StillRunning() {
		kept = kept[:lastHeldIndex(r, kept)+1]
	}
	kept = withoutLastPoll(kept, polls)
	if last := len(kept) - 1; worker.StillRunning() && last >= 0 && kept[last].Phase == history.Request {
		kept = kept[:last]
	}
	// Renumber the requests: one that overlapped an empty poll was numbered before that poll's number was released.
	texts, requests := make([]string, len(kept)), map[string]int{}
	for i, e := range kept {
		if texts[i] = briefEvent(e); e.Phase == history.Request {
			for _, name := range e.Names {
				requests[name]++
			}
			texts[i] = fmt.Sprintf("%s#%d request", e.Names[0], requests[e.Names[0]])
		}
	}
	return strings.Join(texts, ", ")
}

// lastHeldIndex returns the index of the last event that a step held; -1 if there is none.
func lastHeldIndex(r Result, events []history.Event) int {
	held := map[string]bool{}
	for _, entry := range r.Entries {
		held[entry.Text] = held[entry.Text] || entry.Kind == Held
	}
	for i, e := range slices.Backward(events) {
		if slices.ContainsFunc(fault.AddressesOf(e), func(a fault.Address) bool { return held[a.String()] }) {
			return i
		}
	}
	return -1
}

// withoutLastPoll removes the request of the last poll if it got no reply. The map polls has the names of all polls.
func withoutLastPoll(kept []history.Event, polls map[string]bool) []history.Event {
	pending := -1
	for i, e := range kept {
		switch {
		case !polls[e.Names[0]]:
		case e.Phase == history.Request:
			pending = i
		default:
			pending = -1
		}
	}
	if pending < 0 {
		return kept
	}
	return slices.Delete(kept, pending, pending+1)
}

// SummaryPage is SUMMARY.md, the generated table of all scenarios. It is compared like evidence.
func SummaryPage(results []Result) []byte {
	var text strings.Builder
	var total check.Summary
	text.WriteString("# Cases and results\n\nGenerated by `lostreply evidence --write`; " +
		"`lostreply evidence` fails when it is stale.\n")
	system := ""
	for _, r := range results {
		if r.System != system {
			system = r.System
			fmt.Fprintf(&text, "\n## %s\n\n| case | what happens | checks | verdict |\n"+
				"|---|---|---|---|\n", system)
		}
		var summary check.Summary
		for _, line := range r.Lines() {
			summary.AddLine(line)
		}
		total = total.Plus(summary)
		fmt.Fprintf(&text, "| %s | %s | %d | %s |\n", r.Scenario, escapeCell(r.Title),
			len(r.Lines()), verdictCell(r))
	}
	writeLimits(&text, results)
	fmt.Fprintf(&text, "\n`%s`\n", total)
	return []byte(text.String())
}

// verdictCell returns a scenario's verdict for the table in SUMMARY.md, followed by the bug that the scenario
// deliberately demonstrates, if any.
func verdictCell(r Result) string {
	for _, line := range r.Lines() {
		if line.Exposes != "" && line.Verdict == check.Pass {
			return fmt.Sprintf("%s (exposes: %s)", r.Verdict, escapeCell(line.Exposes))
		}
	}
	return verdictWord(r)
}

// writeLimits lists the limits that scenarios declare: what they do not prove.
func writeLimits(text *strings.Builder, results []Result) {
	heading := "\n## Stated limits\n\n"
	for _, r := range results {
		for _, limit := range r.Limits {
			fmt.Fprintf(text, "%s- %s %s: %s\n", heading, r.System, r.Scenario, limit)
			heading = ""
		}
	}
}

// escapeCell escapes a text for a table in Markdown, where <this> would be invisible HTML.
func escapeCell(text string) string { return cellEscaper.Replace(text) }

var cellEscaper = strings.NewReplacer("|", "\\|", "<", "&lt;", "\n", " ")
