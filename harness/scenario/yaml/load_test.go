package yaml_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/scenario/yaml"
)

func readTestdata(t *testing.T, name string) []byte {
	t.Helper()
	source, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return source
}

func TestAllErrorsInAFileAreReportedTogether(t *testing.T) {
	problems := yaml.Load("mistakes.yaml", readTestdata(t, "mistakes.yaml"), new(sample))
	want := string(readTestdata(t, "mistakes.txt"))
	if diff := cmp.Diff(want, problems.Error()+"\n"); diff != "" {
		t.Errorf("the messages differ (-want +got):\n%s", diff)
	}
}

func TestAFileWithoutMistakesIsDecodedWhole(t *testing.T) {
	var got sample
	if err := yaml.Load("good.yaml", readTestdata(t, "good.yaml"), &got).Err(); err != nil {
		t.Fatal(err)
	}
	at := func(line, column int) yaml.Position {
		return yaml.Position{File: "good.yaml", Line: line, Column: column}
	}
	yes := true
	want := sample{
		At:      at(2, 1),
		Program: yaml.Text{Value: "create", At: at(2, 10)},
		Kind:    "http", State: "5", Path: "/send", Nth: 3, Big: -9007199254740993,
		Accept: &yes, Lease: 3001 * time.Millisecond,
		Tags: []string{"fast", "slow"}, Headers: yaml.Map[string]{At: at(11, 10), Entries: []yaml.Entry[string]{
			{Name: "y", At: at(11, 11)}, {Name: "z", At: at(11, 18), Value: "no"},
		}},
		Facts: yaml.Map[nested]{At: at(12, 8), Entries: []yaml.Entry[nested]{
			{Name: "z", At: at(12, 9), Value: nested{At: at(12, 12), SQL: "select 1"}},
			{Name: "a", At: at(12, 31), Value: nested{At: at(12, 34), SQL: "select 2\n"}},
		}},
		Row:   &yaml.Value{At: at(13, 6), Source: "null"},
		Reply: &reply{Word: "hang"},
		Steps: []step{
			{At: at(16, 5), Name: "kill", Body: &killStep{Worker: "a"}},
			{At: at(17, 5), Name: "run", Body: &runStep{
				At: at(18, 7), Program: yaml.Text{Value: "työ", At: at(18, 16)},
			}},
		},
		Subject: subject{common: common{Note: "n"}, Fact: "f", Within: 90 * time.Second},
		Inner: &sample{
			At: at(21, 3), Program: yaml.Text{Value: "b", At: at(21, 12)},
			Reply: &reply{Answer: answer{Status: 200}},
		},
	}
	want.Subject.At = at(19, 10)
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(subject{})); diff != "" {
		t.Errorf("the decoded file differs (-want +got):\n%s", diff)
	}
}

func TestFormIsCheckedBeforeContent(t *testing.T) {
	for source, want := range map[string]string{
		"# x\n":                             "f:1:1: the file is empty: expected one YAML document",
		"a: 1\n---\nb: 2\n":                 "f:3:1: a second YAML document: expected exactly one in a file",
		"a: &x [*x]\n":                      "f:1:4: anchors are not supported: write the value out\nf:1:8: aliases",
		"a: !!str 5\n":                      "f:1:4: tags are not supported: write the value out",
		"1: x\n":                            "f:1:1: expected text as a key, got number 1: quote it",
		"? [a]\n: x\n":                      "f:1:3: expected text as a key, got a list",
		"a:\n\tb: 1\n":                      "f:2:1: tab as indentation: use spaces",
		"x: 1\na: b: c\n":                   `f:2:1: not YAML: mapping values are not allowed in this context: quote`,
		"x: 1\na: [1\n":                     "f:2:1: not YAML: did not find expected ',' or ']'",
		"a:\n  b: 1\n  c: 1\n d: 2\ne: 3\n": "f:4:1: not YAML: did not find expected key",
		"- a\n- c\nb: 1\n":                  "f:3:1: not YAML: did not find expected '-' indicator",
		"a: 1\nb: @x\n":                     "f:2:1: not YAML: found character that cannot start any token: quote",
	} {
		if _, problems := yaml.Parse("f", []byte(source)); !strings.HasPrefix(problems.Error(), want) {
			t.Errorf("%q gives\n%v\nwant\n%s", source, problems, want)
		}
	}
}

func TestUnusualButValidYAMLIsAccepted(t *testing.T) {
	for _, source := range []string{
		"a: |\n  x\n  \ty\n", "\ufeffa: 1\n", "a: 1\r\nb:\r\n  c: 1\r\n", "---\na: 1\n...\n", "yes: 1\ny: 2\n",
	} {
		if _, problems := yaml.Parse("f", []byte(source)); len(problems) > 0 {
			t.Errorf("%q: %v", source, problems)
		}
	}
}
