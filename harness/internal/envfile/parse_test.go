package envfile_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/internal/envfile"
)

func TestEntries(t *testing.T) {
	type entries = []envfile.Entry
	for text, want := range map[string]entries{
		"\ufeffA=1\r\nB=2":                  {{"A", "1"}, {"B", "2"}},
		"\xff\xfeA\x00=\x001\x00":           {{"A", "1"}},
		"export A=\"a\\nb\" # why\n# B=2\n": {{"A", "a\nb"}},
		"A=1\nA=2\n":                        {{"A", "2"}},
		"A=pa$word\nB=\"${C:?}\"\n":         {{"A", "pa$word"}, {"B", "${C:?}"}},
		"use nix!\nA='x\n\"y\"\nz'\nB=2\n":  {{"A", "x\n\"y\"\nz"}, {"B", "2"}},
		"# it's\nA=it's\nB=\"open\nC=3\n":   {{"A", "it's"}, {"C", "3"}},
		"A=1\n\x00\x01 encrypted, not text": nil,
	} {
		if diff := cmp.Diff(want, envfile.Parse([]byte(text)).Entries); diff != "" {
			t.Errorf("%q: %s", text, diff)
		}
	}
}
