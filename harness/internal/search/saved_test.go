package search

import (
	"os"
	"path/filepath"
	"testing"
)

func TestWhichCheckpointIsOfAnotherBuild(t *testing.T) {
	for content, want := range map[string]bool{
		`{"Build": "own", "Trials": {}}`:  false,
		`{"Build": "other", "Trials": 7}`: true,
		`{"Trials": {"a": {"Name": ""}}}`: true,
		`{"Build": "oth`:                  false, // it is damaged, so the search begins again
	} {
		file := filepath.Join(t.TempDir(), "checkpoint.json")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := isOfOtherBuild(file, "own"); got != want {
			t.Errorf("%s: got %v", content, got)
		}
	}
}
