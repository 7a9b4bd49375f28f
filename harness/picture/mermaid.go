package picture

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/story"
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
		if each.incarnation > 1 {
			name += ", " + story.Restarted
		}
		fmt.Fprintf(&out, "  participant %s as %s\n", names[each], plain(name))
	}
	if len(all) == 0 {
		return out.String()
	}
	allLanes := names[all[0]] + "," + names[all[len(all)-1]]
	for _, each := range rows(p) {
		from, to := names[ofWorker(each.Line)], names[lane{otherSide: each.To}]
		text := plain(strings.TrimSpace(each.Request() + " " + each.Outcome()))
		switch each.shape() {
		case fold:
			fmt.Fprintf(&out, "  Note over %s: … %d more lines …\n", allLanes, len(each.folded))
		case timePasses, generalNote:
			fmt.Fprintf(&out, "  Note over %s: %s\n", allLanes, plain(each.note().text))
		case workerNote:
			fmt.Fprintf(&out, "  Note over %s: %s\n", from, plain(each.note().text))
		case request:
			fmt.Fprintf(&out, "  %s->>%s: %s\n", from, to, text)
		case lostRequest:
			fmt.Fprintf(&out, "  %s-x%s: %s\n", from, to, text)
		case lostReply:
			fmt.Fprintf(&out, "  %s--x%s: %s%s\n", to, from, story.Mark, plain(each.What))
		}
	}
	for _, each := range slices.Concat(p.Failed, p.Exposed) {
		fmt.Fprintf(&out, "  Note over %s: %s%s\n", allLanes, story.Mark, plain(each))
	}
	return out.String()
}

// plain escapes the characters that have a meaning in Mermaid.
func plain(text string) string {
	return strings.NewReplacer("#", "#35;", ";", "#59;", "\n", " ").Replace(text)
}
