package source

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/history"
)

// image is a root folder.
type image string

func (root image) Open(path string) (*os.File, error) { return os.Open(string(root) + path) }

func (root image) AddFolder(path string, files map[string][]byte) error {
	err := os.MkdirAll(string(root)+path, 0o755)
	for name, content := range files {
		if err == nil {
			err = os.WriteFile(filepath.Join(string(root), path, name), content, 0o644)
		}
	}
	return err
}

func (root image) write(t *testing.T, path, text string) {
	t.Helper()
	if err := root.AddFolder(filepath.Dir(path), map[string][]byte{filepath.Base(path): []byte(text)}); err != nil {
		t.Fatal(err)
	}
}

func query(id int, text string) *history.Operation {
	return &history.Operation{
		ID: id, Kind: history.Query, Transactional: true,
		Request: history.Message{Text: text, Sequence: 2 * id}, Reply: history.Message{Sequence: 2*id + 1},
	}
}

func lineOf(s *history.Source) int {
	if s == nil {
		return 0
	}
	return s.Line
}

func TestNoRequestGetsTheLineOfAnother(t *testing.T) {
	// "a1" is a note for the statement a at line 1, and "a" is its arrival.
	for events, want := range map[string][]int{
		"a1 a a2 a":           {1, 2},
		"a1 b2 b a":           {2, 1},
		"a1 a1 a a":           {1, 1},
		"a1 a2 a a":           {0, 0},
		"a1 a2 a a3 a a a4 a": {0, 0, 0, 4},
		"a0 a1 a a":           {0, 0},
		"a1 a a":              {1, 0},
		"ab1 a":               {0},
	} {
		root, locator, notes := image(t.TempDir()), &Locator{}, ""
		root.write(t, "/app/main", "1\n2\n3\n4\n")
		if _, err := locator.Preload(history.WorkerID{}, root, nil); err != nil {
			t.Fatal(err)
		}
		var got []int
		for event := range strings.FieldsSeq(events) {
			if last := len(event) - 1; last > 0 {
				notes += fmt.Sprintf("%x\tproject\t%s\t/app/main\n", event[:last], event[last:])
				root.write(t, locator.books[history.WorkerID{}].path, notes)
				continue
			}
			op := query(1, event)
			locator.Locate(op)
			got = append(got, lineOf(op.Source))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", events, got, want)
		}
	}
}

func TestAMinifiedFileIsNamedAndGivesNoLine(t *testing.T) {
	root, locator, op := image(t.TempDir()), &Locator{}, query(1, "a")
	root.write(t, "/app/bundle.js", strings.Repeat("a();", longestLine))
	if _, err := locator.Preload(history.WorkerID{}, root, nil); err != nil {
		t.Fatal(err)
	}
	root.write(t, locator.books[history.WorkerID{}].path, "61\tproject\t1\t/app/bundle.js\n")
	locator.Locate(op)
	run := locator.Result(history.History{Operations: []*history.Operation{op}})
	if len(run.Lines) > 0 || run.Minified != "/app/bundle.js" {
		t.Errorf("got %+v, want no line, and the bundle as the reason", run)
	}
}

func TestMatch(t *testing.T) {
	located := Run{Operations: []*history.Operation{query(1, "set 'a'"), query(2, "set 'b'")}, Lines: Lines{
		1: {Location: history.Location{Line: 1}}, 2: {Location: history.Location{Line: 2}},
	}}
	for _, c := range []struct {
		values   string
		overlaps bool
		want     []int
	}{
		{"ba", true, []int{2, 1}},
		{"xy", false, []int{1, 2}},
		{"xy", true, []int{0, 0}},
		{"abb", false, []int{1, 2, 0}},
	} {
		var h history.History
		for i, value := range c.values {
			h.Operations = append(h.Operations, query(i+1, fmt.Sprintf("set '%c'", value)))
		}
		if c.overlaps {
			h.Operations[0].Reply.Sequence = 9
		}
		lines, _ := located.Match(h, h.Operations)
		for i, want := range c.want {
			if got := lineOf(lines[i+1]); got != want {
				t.Errorf("%+v: operation %d has line %d", c, i+1, got)
			}
		}
	}
}

func TestFileOfAnImage(t *testing.T) {
	t.Chdir(t.TempDir())
	image(".").write(t, "/api/src/main.py", "new")
	for content, want := range map[string]string{"new": "api/src/main.py", "old": "/app/src/main.py"} {
		if got := inProject("/app/src/main.py", []byte(content)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestWrappers(t *testing.T) {
	// "a125" is a query of the table a from line 1, called by line 2, called by line 5. Line 9 has the SQL for c.
	for name, c := range map[string]struct{ queries, want string }{
		"nested wrappers":            {"a125 b126", "56"},
		"two wrappers":               {"a15 b16 a27 b28", "5678"},
		"a direct query besides":     {"a15 b16 a7", "567"},
		"an outer wrapper used once": {"a15 c129", "59"},
		"a function with its query":  {"a157 a158 b16", "556"},
		"a wrapper without callers":  {"a1 b1 c1 d1 e1 a2", "000002"},
		"get or create":              {"a15 b15 a16", "111"},
	} {
		run, got := Run{Lines: Lines{}}, ""
		for i, each := range strings.Fields(c.queries) {
			var stack []*history.Source
			for _, digit := range each[1:] {
				at := history.Location{File: "a", Line: int(digit - '0')}
				stack = append(stack, &history.Source{Location: at, Text: map[int]string{9: "UPDATE c"}[at.Line]})
			}
			op := query(i, "")
			op.Verb, op.Object, op.Source, op.Callers = "update", each[:1], stack[0], stack[1:]
			run.Operations, run.Lines[i] = append(run.Operations, op), stack[0]
		}
		replaceHelpers(run)
		for i := range run.Operations {
			got += fmt.Sprint(lineOf(run.Lines[i]))
		}
		if got != c.want {
			t.Errorf("%s: the lines are %s, want %s", name, got, c.want)
		}
	}
}

func TestAHelperGivesWayToItsCaller(t *testing.T) {
	at := func(line int) *history.Source {
		return &history.Source{Location: history.Location{File: "a", Line: line}}
	}
	for name, c := range map[string]struct{ lines, callers, libraries, want [2]int }{
		"a helper":                     {[2]int{1, 1}, [2]int{5, 6}, [2]int{8, 9}, [2]int{5, 6}},
		"a library does all the work":  {[2]int{1, 1}, [2]int{5, 5}, [2]int{8, 9}, [2]int{8, 9}},
		"each query has its own line":  {[2]int{1, 2}, [2]int{5, 6}, [2]int{8, 9}, [2]int{1, 2}},
		"no other line tells any more": {[2]int{1, 1}, [2]int{5, 5}, [2]int{8, 8}, [2]int{1, 1}},
	} {
		run := Run{Lines: Lines{}}
		for i, table := range []string{"orders", "ledger"} {
			op := query(i, "")
			op.Object, op.Callers, op.Library = table, []*history.Source{at(c.callers[i])}, at(c.libraries[i])
			run.Operations, run.Lines[i] = append(run.Operations, op), at(c.lines[i])
		}
		replaceHelpers(run)
		if got := [2]int{lineOf(run.Lines[0]), lineOf(run.Lines[1])}; got != c.want {
			t.Errorf("%s: the lines are %d, want %d", name, got, c.want)
		}
	}
}
