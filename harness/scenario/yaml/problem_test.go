package yaml_test

import (
	"testing"

	"lostreply/harness/scenario/yaml"
)

func TestProblemsAreSortedAndDeduplicated(t *testing.T) {
	at := func(line, column int) yaml.Position {
		return yaml.Position{File: "a.yaml", Line: line, Column: column}
	}
	problems := yaml.Problems{
		{At: at(10, 1), Message: "late"},
		{At: at(9, 2), Message: "second"},
		{At: at(9, 1), Message: "first"},
		{At: at(10, 1), Message: "late"},
	}
	want := "a.yaml:9:1: first\na.yaml:9:2: second\na.yaml:10:1: late"
	if got := problems.Error(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if err := (yaml.Problems{}).Err(); err != nil {
		t.Errorf("no problems give an error: %v", err)
	}
}
