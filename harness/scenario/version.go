package scenario

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// prose are the keys that don't change what a scenario does or checks.
var prose = map[string]bool{"title": true, "tags": true, "limits": true}

// meanings are the parts of a system file that define names which scenarios use.
var meanings = []string{"facts", "events", "services"}

// versionOf returns a hash of what a scenario does and checks. Two results can be compared if their hashes are
// equal. The hash includes the facts, events and services that the scenario uses, but no layout, comments or prose.
// Each cell of a matrix has its own hash.
func versionOf(root, system *yaml.Node) string {
	sum := sha256.New()
	named := map[string]bool{}
	for i := 0; i+1 < len(root.Content); i += 2 {
		if key := root.Content[i]; !prose[key.Value] {
			digest(sum, key)
			digest(sum, root.Content[i+1])
			noteNames(named, root.Content[i+1])
		}
	}
	for _, part := range meanings {
		defined := child(system, part)
		if defined == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(named)) {
			if meaning := child(defined, name); meaning != nil {
				fmt.Fprintf(sum, "%s %q ", part, name)
				digest(sum, meaning)
			}
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:6])
}

// noteNames notes all texts in a part of a scenario, because each may be a name.
func noteNames(named map[string]bool, node *yaml.Node) {
	if node.Kind == yaml.ScalarNode {
		service, _, _ := strings.Cut(node.Value, ".") // push.send is a call of push
		named[node.Value], named[service] = true, true
	}
	for _, inner := range node.Content {
		noteNames(named, inner)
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
