package scenario

import (
	"bytes"
	"encoding/json"
	"fmt"

	"lostreply/harness/scenario/yaml"
)

// matrixPlaceholder is a pattern for ${matrix.NAME}, which a scenario may have in place of any value.
const matrixPlaceholder = `^\$\{matrix\.[A-Za-z_][A-Za-z0-9_]*\}$`

// schemaKinds returns the kinds of file that have a schema.
func schemaKinds() []string { return []string{"mutation", "scenario", "service", "system", "unfailed"} }

// Schema returns the JSON Schema of one kind of file, or of all kinds if kind is "all". It is made from the types that
// decode the files. Pass step.All as steps.
func Schema(kind string, steps []yaml.Kind) ([]byte, error) {
	switch kind {
	case "mutation":
		return yaml.Schema(Mutation{}, "lostreply mutation", "An edit that brings a bug back.", ""), nil
	case "scenario":
		return yaml.Schema(Scenario{}, "lostreply scenario", "Steps, and their expected results.",
			matrixPlaceholder, steps...), nil
	case "service":
		return yaml.Schema(Service{}, "lostreply service", "The calls, objects and webhooks of a provider.", ""), nil
	case "system":
		return yaml.Schema(System{}, "lostreply system",
			"Programs, databases and services under test.", ""), nil
	case "unfailed":
		return yaml.Schema(Unfailed{}, "lostreply list of unfailed checks",
			"The checks that no variant makes fail.", ""), nil
	case "all":
		return allSchemas(steps)
	default:
		return nil, fmt.Errorf("%s", yaml.Unknown("kind of file", kind, schemaKinds()))
	}
}

// allSchemas returns one schema that accepts any kind of file, so that an editor needs only one.
func allSchemas(steps []yaml.Kind) ([]byte, error) {
	combined := map[string]any{
		"$schema": "https://json-schema.org/draft/2020-12/schema", "title": "lostreply",
	}
	var kinds []any
	definitions := map[string]any{}
	for _, kind := range schemaKinds() {
		text, err := Schema(kind, steps)
		if err != nil {
			return nil, err
		}
		var schema map[string]any
		if err := json.Unmarshal(text, &schema); err != nil {
			return nil, fmt.Errorf("schema of %s: %w", kind, err)
		}
		schema["$id"] = "https://lostreply.example/" + kind
		definitions[kind] = schema
		kinds = append(kinds, map[string]any{"$ref": schema["$id"]})
	}
	combined["$defs"], combined["oneOf"] = definitions, kinds
	return encodeSchema(combined)
}

func encodeSchema(schema map[string]any) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(schema); err != nil {
		return nil, fmt.Errorf("write the schema: %w", err)
	}
	return out.Bytes(), nil
}
