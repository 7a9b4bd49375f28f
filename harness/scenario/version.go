package scenario

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// proseKeys are the keys that don't change what a scenario does or checks.
var proseKeys = map[string]bool{"title": true, "tags": true, "limits": true}

// definitionKeys are the parts of a system file that define names which scenarios use.
var definitionKeys = []string{"facts", "events", "services"}

// versionOf returns a hash of what a scenario does and checks. Two results can be compared if their hashes are
// equal. The hash includes the facts, events and services that the scenario uses, but no layout, comments or prose.
// Each case of a matrix has its own hash.
func versionOf(root, system *yaml.Node) string {
	sum := sha256.New()
	names := map[string]bool{}
	for i := 0; i+1 < len(root.Content); i += 2 {
		if key := root.Content[i]; !proseKeys[key.Value] {
			digest(sum, key)
			digest(sum, root.Content[i+1])
			collectNames(names, root.Content[i+1])
		}
	}
	for _, part := range definitionKeys {
		section := child(system, part)
		if section == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(names)) {
			if definition := child(section, name); definition != nil {
				fmt.Fprintf(sum, "%s %q ", part, name)
				digest(sum, definition)
			}
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:6])
}

// collectNames notes all texts in a part of a scenario, because each may be a name.
func collectNames(names map[string]bool, node *yaml.Node) {
	if node.Kind == yaml.ScalarNode {
		service, _, _ := strings.Cut(node.Value, ".") // push.send is a call of push
		names[node.Value], names[service] = true, true
	}
	for _, inner := range node.Content {
		collectNames(names, inner)
	}
}

// digest writes a node to the hash.
func digest(sum io.Writer, node *yaml.Node) {
	fmt.Fprintf(sum, "%d %s %q [", node.Kind, node.ShortTag(), node.Value) // writing to a hash can't fail
	for _, inner := range node.Content {
		digest(sum, inner)
	}
	fmt.Fprint(sum, "]")
}
