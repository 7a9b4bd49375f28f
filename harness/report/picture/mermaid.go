package picture

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/report/story"
)

// Mermaid is the picture as text that GitHub and GitLab draw (mermaid.js.org, "Sequence diagram").
func (p Picture) Mermaid() string {
	all := lanes(p)
	names := map[lane]string{}
	var out strings.Builder
	out.WriteString("sequenceDiagram\n")
	for i, each := range all {
		names[each] = fmt.Sprintf("p%d", i)
		name := each.name()
		if each.worker.Incarnation > 1 {
			name += ", " + story.Restarted
		}
		fmt.Fprintf(&out, "  participant %s as %s\n", names[each], escape(name))
	}
	if len(all) == 0 {
		return out.String()
	}
	allLanes := names[all[0]] + "," + names[all[len(all)-1]]
	for _, each := range rows(p) {
		if each.isFold() {
			fmt.Fprintf(&out, "  Note over %s: … %d more lines …\n", allLanes, len(each.folded))
			continue
		}
		from, to := names[workerLane(each.Line)], names[otherLane(each.Line)]
		text := escape(strings.TrimSpace(each.Request() + " " + each.Outcome()))
		switch each.Shape() {
		case story.TimeNote, story.GeneralNote:
			fmt.Fprintf(&out, "  Note over %s: %s\n", allLanes, escape(each.note().text))
		case story.WorkerNote:
			fmt.Fprintf(&out, "  Note over %s: %s\n", from, escape(each.note().text))
		case story.Request:
			fmt.Fprintf(&out, "  %s->>%s: %s\n", from, to, text)
		case story.LostRequest:
			fmt.Fprintf(&out, "  %s-x%s: %s\n", from, to, text)
		case story.LostReply:
			fmt.Fprintf(&out, "  %s--x%s: %s%s\n", to, from, story.Mark, escape(each.What))
		}
	}
	for _, each := range slices.Concat(p.Failed, p.Exposed) {
		fmt.Fprintf(&out, "  Note over %s: %s%s\n", allLanes, story.Mark, escape(each))
	}
	return out.String()
}

// escape escapes the characters that have a meaning in Mermaid.
func escape(text string) string {
	return strings.NewReplacer("#", "#35;", ";", "#59;", "\n", " ").Replace(text)
}
