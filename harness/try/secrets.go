package try

import (
	"fmt"
	"os"
	"strings"

	"go.yaml.in/yaml/v3"

	"lostreply/harness/sandbox/secret"
	"lostreply/harness/scenario"
)

// try works with real values. It removes the secrets from each text when it writes or prints it.

// findSecrets reads the variables that the programs may get.
func (t *trial) findSecrets() error {
	variables := scenario.NewVariables()
	if err := variables.AddFolder("."); err != nil {
		return err
	}
	for _, each := range t.Programs {
		if each.Compose == "" {
			continue
		}
		if err := variables.AddCompose(each.Compose); err != nil {
			return fmt.Errorf("--compose %s: %w", each.Compose, err)
		}
	}
	public, err := os.Getwd() // the system is named after its folder
	for _, each := range t.Programs {
		public += " " + each.Name
	}
	t.secrets = variables.Secrets().Except(public)
	return err
}

// publishSchema makes the names of tables and columns public, even if a variable has such a name as its value.
func (t *trial) publishSchema(columns []column) {
	var names []string
	for _, each := range columns {
		names = append(names, each.table+"."+each.name)
	}
	t.secrets = t.secrets.Except(strings.Join(names, " "))
}

// concealAll conceals each text.
func (t *trial) concealAll(texts []string) (concealed []string) {
	for _, text := range texts {
		concealed = append(concealed, t.secrets.Conceal(text))
	}
	return concealed
}

// withPlaceholders returns a YAML file with placeholders instead of secrets. Loading it gives the same values.
func withPlaceholders(text string, secrets *secret.Set) string {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return secrets.Conceal(text) // the loader will report the mistake
	}
	if changed, _ := refer(&document, secrets); !changed {
		return text // with its empty lines
	}
	var result strings.Builder
	encoder := yaml.NewEncoder(&result)
	encoder.SetIndent(2)
	if err := encoder.Encode(&document); err != nil {
		panic(err) // it was just decoded
	}
	return result.String()
}

// refer puts placeholders into a node. One for a number must have no quotes, which YAML allows only in block style.
func refer(node *yaml.Node, secrets *secret.Set) (changed, needsBlock bool) {
	if text := secrets.Refer(node.Value); text != node.Value {
		changed, needsBlock = true, node.Tag == "!!int"
		node.Value, node.Tag, node.Style = text, "!!str", yaml.DoubleQuotedStyle
	}
	for _, inner := range node.Content {
		innerChanged, innerNeedsBlock := refer(inner, secrets)
		changed, needsBlock = changed || innerChanged, needsBlock || innerNeedsBlock
	}
	if needsBlock {
		node.Style = 0
	}
	return changed, needsBlock
}
