package run

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestBlockedWorkers(t *testing.T) {
	for _, c := range []struct {
		what     string
		blockers map[string][]string
		running  string
		blocked  string
	}{
		{"behind a worker that waits to be picked", map[string][]string{"b": {"a"}}, "b", "b"},
		{"behind a worker that runs", map[string][]string{"b": {"a"}}, "a b", ""},
		{"in a queue behind a worker that waits", map[string][]string{"b": {"a"}, "c": {"b"}}, "b c", "b c"},
		{"in a queue behind a worker that runs", map[string][]string{"b": {"a"}, "c": {"b"}}, "a b c", ""},
		{"behind somebody else's session", map[string][]string{"a": {""}}, "a", "a"},
		{"in a deadlock", map[string][]string{"a": {"b"}, "b": {"a"}}, "a b", ""},
		{"no worker waits for a lock", nil, "a", ""},
	} {
		running := strings.Fields(c.running)
		got := blockedWorkers(c.blockers, func(worker string) bool {
			return slices.Contains(running, worker)
		})
		if names := strings.Join(slices.Sorted(maps.Keys(got)), " "); names != c.blocked {
			t.Errorf("%s: blocked are %q, expected %q", c.what, names, c.blocked)
		}
	}
}
