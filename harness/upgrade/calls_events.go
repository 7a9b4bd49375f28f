package upgrade

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// renameEvents renames each event that has a channel's name: push becomes push.send. If a matrix gives the event, it
// renames the value in the matrix, unless the value is also used for something else.
func renameEvents(lines []string, root, definitions *yaml.Node) {
	isChannel := func(name *yaml.Node) bool { return valueOf(definitions, name.Value) != nil }
	var places []*yaml.Node
	events := eventsIn(root)
	for _, event := range events {
		values := matrixValues(root, event)
		switch {
		case isChannel(event):
			places = append(places, event)
		case !slices.ContainsFunc(values, isChannel):
		case countUses(root, event.Value) == countUses(&yaml.Node{Content: events}, event.Value):
			places = append(places, slices.DeleteFunc(slices.Clone(values), func(value *yaml.Node) bool {
				return !isChannel(value) || slices.Contains(places, value)
			})...)
		default: // the parameter is also used elsewhere
			places = append(places, event)
		}
	}
	slices.SortFunc(places, func(a, b *yaml.Node) int { return b.Column - a.Column }) // the last of a line first
	for _, place := range places {
		line := []rune(lines[place.Line-1])
		before, after := string(line[:place.Column-1]), string(line[place.Column-1:])
		lines[place.Line-1] = before + strings.Replace(after, place.Value, place.Value+"."+sendCall, 1)
	}
}

// eventsIn returns the nodes of a file that name an event.
func eventsIn(root *yaml.Node) []*yaml.Node {
	return slices.Concat(find(root, "programs.*.ready.event"), find(root, "steps.*.*.event"),
		find(root, "steps.*.*.until.event"), find(root, "steps.*.*.order.*.before|after"))
}
