package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"lostreply/harness/scenario/yaml"
)

// argumentTypes returns the types that an argument of a program can have.
func argumentTypes() []string { return []string{"boolean", "duration", "integer", "string"} }

// argumentMapping is an Argument without its methods, so the decoder reads it as a mapping.
type argumentMapping Argument

// DecodeStrict reads an argument: its type alone, or a mapping.
func (a *Argument) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.ScalarNode {
		dec.Decode(node, (*argumentMapping)(a))
		return
	}
	a.At = dec.PositionOf(node)
	dec.Decode(node, &a.Type)
	if a.Type != "" && !slices.Contains(argumentTypes(), a.Type) {
		dec.Problem(node, "%s", yaml.Unknown("type of an argument", a.Type, argumentTypes()))
	}
}

// StrictSchema describes an argument.
func (Argument) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{
		map[string]any{"type": "string", "enum": argumentTypes()}, g.SchemaOf(argumentMapping{}),
	}}
}

// text returns a value as a program gets it. The error says why the value does not fit the argument's type.
func (a Argument) text(value yaml.Value) (string, error) {
	switch a.Type {
	case "boolean":
		if b, ok := value.Data.(bool); ok {
			return strconv.FormatBool(b), nil
		}
	case "integer":
		if number, ok := value.Data.(int64); ok {
			return strconv.FormatInt(number, 10), nil
		}
	case "duration":
		if text, ok := value.Data.(string); ok {
			if _, err := time.ParseDuration(text); err == nil {
				return text, nil
			}
		}
		return "", fmt.Errorf("expected a duration such as 3s or 250ms, got %s", value.Source)
	default:
		if text, ok := value.Data.(string); ok {
			return text, nil
		}
		return "", fmt.Errorf("expected text, got %s: quote it", value.Source)
	}
	return "", fmt.Errorf("expected %s, got %s", a.Type, value.Source)
}

// Arguments returns the values of a program's arguments, and their names in the order in which the program lists them.
// Arguments without a value are left out.
func (p *Program) Arguments(given yaml.Map[yaml.Value]) (names []string, values map[string]string) {
	values = map[string]string{}
	for _, argument := range p.Args.Entries {
		value, present := given.Get(argument.Name)
		if !present {
			if argument.Value.Default == nil {
				continue
			}
			value = *argument.Value.Default
		}
		text, err := argument.Value.text(value)
		if err != nil {
			continue // validateArgs has reported it
		}
		names = append(names, argument.Name)
		values[argument.Name] = text
	}
	return names, values
}

// validateArgs reports unknown and missing arguments, and values of the wrong type.
func (p *Program) validateArgs(problems *problemList, at yaml.Position, program string, given yaml.Map[yaml.Value]) {
	misspelt := map[string]bool{} // so that these aren't also reported as missing
	for _, entry := range given.Entries {
		argument, known := p.Args.Get(entry.Name)
		if !known {
			nearest, _ := yaml.Nearest(entry.Name, p.Args.Names())
			misspelt[nearest] = true
			problems.addf(entry.At, "%s", yaml.Unknown("argument of program "+program, entry.Name, p.Args.Names()))
			continue
		}
		if _, err := argument.text(entry.Value); err != nil {
			problems.addf(entry.At, "argument %s of program %s: %v", entry.Name, program, err)
		}
	}
	for _, entry := range p.Args.Entries {
		_, present := given.Get(entry.Name)
		needed := entry.Value.Default == nil && !entry.Value.Optional
		if !present && needed && !misspelt[entry.Name] {
			problems.addf(at, "missing argument %q of program %s (%s)", entry.Name, program, entry.Value.Type)
		}
	}
}
