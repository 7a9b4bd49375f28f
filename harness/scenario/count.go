package scenario

import (
	"slices"

	"lostreply/harness/scenario/yaml"
)

// JournalCounts returns the names of a journal's counts, in the order in which reports show them.
func JournalCounts() []string {
	return []string{"requests", "acceptances", "effects", "reads", "strays", "violations"}
}

// Amount is how many there must be: from Min to Max. A file gives a number, or bounds such as {min: 1}.
type Amount struct {
	Min int64
	Max *int64 // nil for no limit
}

// amountBounds is an amount in the form of a mapping.
type amountBounds struct {
	Min *int64 `key:"min" min:"0" doc:"The least number."`
	Max *int64 `key:"max" min:"0" doc:"The greatest number."`
}

// DecodeStrict reads a number or bounds.
func (a *Amount) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.MappingNode {
		a.Max = new(int64)
		dec.Decode(node, a.Max)
		a.Min = *a.Max
		return
	}
	var bounds amountBounds
	if dec.Decode(node, &bounds) && bounds == (amountBounds{}) {
		dec.Problem(node, "give min, max or both")
	}
	if a.Max = bounds.Max; bounds.Min != nil {
		a.Min = *bounds.Min
	}
}

// StrictSchema describes a number or bounds.
func (Amount) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{g.SchemaOf(int64(0)), g.SchemaOf(amountBounds{})}}
}

// Count is how many rows there must be, or what each of a journal's counts must be.
type Count struct {
	Amount
	ByName *yaml.Map[Amount] // by the names of a journal's counts; nil for the number of rows
}

// DecodeStrict reads an amount, or a mapping such as {effects: 1}.
func (c *Count) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.MappingNode || len(node.Content) == 0 ||
		slices.Contains([]string{"min", "max"}, node.Content[0].Value) {
		dec.Decode(node, &c.Amount)
		return
	}
	c.ByName = &yaml.Map[Amount]{}
	dec.Decode(node, c.ByName)
	for i := 0; i < len(node.Content); i += 2 {
		if name := node.Content[i].Value; !slices.Contains(JournalCounts(), name) {
			dec.Problem(node.Content[i], "%s", yaml.Unknown("count of a journal", name, JournalCounts()))
		}
	}
}

// StrictSchema describes an amount, or a mapping of amounts.
func (Count) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"anyOf": []any{g.SchemaOf(Amount{}), map[string]any{
		"type": "object", "minProperties": 1, "propertyNames": map[string]any{"enum": JournalCounts()},
		"additionalProperties": g.SchemaOf(Amount{}),
	}}}
}

// AllowsZero returns true if the comparison has a count that allows 0.
func (c *Comparison) AllowsZero() bool {
	return c.Count != nil && c.Count.ByName == nil && c.Count.Min == 0
}
