package scenario

import (
	"slices"

	"lostreply/harness/scenario/yaml"
)

// Known is a failure of a check that the user has set aside, like a strict xfail in pytest.
type Known struct {
	At     yaml.Position `key:"-"`
	Was    Literal       `key:"was,required" doc:"The check's actual value, as the failure prints it. For never and invariants, the rows."`
	Points Names         `key:"at" doc:"In a search: the injection points. Without it, the entry is for a failure of the run without a fault."`
	Kinds  Names         `key:"kinds" doc:"In a search: only under these kinds of fault."`
	Check  string        `key:"check" doc:"If the check prints several lines: the title of one. Default: any of them."`
	Reason string        `key:"reason" doc:"Printed with the failure, such as the number of an issue."`
	Flaky  bool          `key:"flaky" doc:"Don't fail if the failure does not occur."`
}

// KnownList is the value of the key `known`. It may be left empty, as it is after its last entry was removed.
type KnownList []Known

// DecodeStrict decodes a list, or nothing.
func (l *KnownList) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.ShortTag() != "!!null" {
		dec.Decode(node, (*[]Known)(l))
	}
}

// StrictSchema returns the JSON Schema for a list, or nothing.
func (KnownList) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"anyOf": []any{g.SchemaOf([]Known{}), map[string]any{"type": "null"}}}
}

// knownKey is the key of a check's [Known] entries. They are no part of a scenario's version, because they don't change
// what it does or checks.
const knownKey = "known"

// withoutKnown returns the content of a node, without the entries under knownKey.
func withoutKnown(node *yaml.Node) []*yaml.Node {
	entries := child(node, knownKey)
	if entries == nil || len(entries.Content) > 0 && child(entries.Content[0], "was") == nil || entries.Value != "" {
		return node.Content // a column may have that name too
	}
	at := slices.Index(node.Content, entries)
	return slices.Concat(node.Content[:at-1], node.Content[at+1:])
}

// Literal is any YAML value as it is written, so that 25.00 is not 25.
type Literal struct{ Node *yaml.Node }

// DecodeStrict accepts any node.
func (l *Literal) DecodeStrict(_ *yaml.Context, node *yaml.Node) { l.Node = node }

// StrictSchema returns the JSON Schema for any value.
func (Literal) StrictSchema(g *yaml.Generator) map[string]any { return g.SchemaOf(yaml.Value{}) }

// Encoded returns the value for printing.
func (l Literal) Encoded() any {
	var value any
	_ = l.Node.Decode(&value) // it was valid YAML when it was read
	return value
}

// lastCheck is the check that was planned last.
type lastCheck struct {
	at       yaml.Position
	hasKnown bool
}

// ValidateKnown reports the errors in the known failures of the check at a position. Call it for each check.
func (p *Plan) ValidateKnown(at yaml.Position, entries []Known) {
	last := State[lastCheck](p)
	sharesLine := last.at != at && last.at.File == at.File && last.at.Line == at.Line
	if sharesLine && (last.hasKnown || len(entries) > 0) { // results identify a check by its line
		p.Problemf(at, "a check with known needs a line of its own: move this check to the next line")
	}
	*last = lastCheck{at, len(entries) > 0}
	for _, each := range entries {
		for _, kind := range each.Kinds {
			p.ValidateFaultKind(kind)
		}
		switch {
		case p.Scenario.Faults == nil && len(each.Points)+len(each.Kinds) > 0:
			p.Problemf(each.At, "at and kinds are for a search: leave them out, or add `faults`")
		case len(each.Points) == 0 && len(each.Kinds) > 0:
			p.Problemf(each.At, "kinds needs at: copy the entry that the failure prints")
		}
	}
}
