// Package docs tests the documentation. It compares generated pages with the code, runs the examples, and checks
// references. After changing the YAML language, regenerate the pages with `go test ./harness/selftest/docs -update`.
package docs

import (
	"bytes"
	"flag"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the generated pages instead of comparing them")

// moduleRoot is the folder that holds go.mod.
func moduleRoot(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func read(t *testing.T, elements ...string) string {
	t.Helper()
	name := filepath.Join(append([]string{moduleRoot(t)}, elements...)...)
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// generated compares a page with want. With -update, it writes the page.
func generated(t *testing.T, page string, want []byte) {
	t.Helper()
	name := filepath.Join(moduleRoot(t), filepath.FromSlash(page))
	if *update {
		if err := os.WriteFile(name, want, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := os.ReadFile(name)
	if err != nil {
		t.Fatalf("%v; `go test ./harness/selftest/docs -update` writes it", err)
	}
	if bytes.Equal(got, want) {
		return
	}
	line, old, fresh := firstDifference(string(got), string(want))
	t.Errorf("%s:%d is out of date; `go test ./harness/selftest/docs -update` updates it\n"+
		"  it says:      %s\n  the code says: %s", page, line, old, fresh)
}

func firstDifference(got, want string) (line int, old, fresh string) {
	gotLines, wantLines := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range max(len(gotLines), len(wantLines)) {
		old, fresh = "(the end)", "(the end)"
		if i < len(gotLines) {
			old = gotLines[i]
		}
		if i < len(wantLines) {
			fresh = wantLines[i]
		}
		if old != fresh {
			return i + 1, old, fresh
		}
	}
	return 0, "", ""
}

// block is one fenced block of a page.
type block struct {
	info string // the info string, such as "yaml scenario"
	text string
	line int // where the block starts
}

// blocks returns a page's fenced blocks, in order.
func blocks(page string) []block {
	var found []block
	var open *block
	for i, line := range strings.Split(page, "\n") {
		fence, isFence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case isFence && open == nil:
			open = &block{info: strings.TrimSpace(fence), line: i + 2}
		case isFence:
			found = append(found, *open)
			open = nil
		case open != nil:
			open.text += line + "\n"
		}
	}
	return found
}

// blocksOf returns the blocks with this info string. It fails the test if there are none.
func blocksOf(t *testing.T, page, text, info string) []block {
	t.Helper()
	var found []block
	for _, each := range blocks(text) {
		if each.info == info {
			found = append(found, each)
		}
	}
	if len(found) == 0 {
		t.Fatalf("%s has no block ```%s", page, info)
	}
	return found
}

var (
	link     = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading  = regexp.MustCompile(`(?m)^#+ +(.+)$`)
	notInID  = regexp.MustCompile(`[^a-z0-9 _-]`)
	treePath = regexp.MustCompile("`((?:cmd|harness|fakes|dispatcher|scenarios|" +
		"examples|docs)/[A-Za-z0-9_./-]*)`")
	nameInCode = regexp.MustCompile("`([a-z]+)\\.([A-Z][A-Za-z]+)`")
)

// Every internal link and every path in the docs must exist.
func TestLinks(t *testing.T) {
	root := moduleRoot(t)
	for _, page := range pages(t) {
		text := withoutBlocks(read(t, filepath.FromSlash(page)))
		for _, match := range link.FindAllStringSubmatch(text, -1) {
			target, anchor, _ := strings.Cut(match[1], "#")
			if strings.Contains(target, "://") {
				continue
			}
			file := page
			if target != "" {
				file = path.Join(path.Dir(page), target)
			}
			content, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(file)))
			if info, statError := os.Stat(filepath.Join(root, file)); statError != nil {
				t.Errorf("%s links to %s: %v", page, match[1], err)
			} else if anchor != "" && !info.IsDir() && !anchors(string(content))[anchor] {
				t.Errorf("%s links to %s, and %s has no such heading", page, match[1], file)
			}
		}
		for _, match := range treePath.FindAllStringSubmatch(text, -1) {
			if strings.Contains(match[1], "NAME") {
				continue
			}
			if _, err := os.Stat(filepath.Join(root, filepath.FromSlash(match[1]))); err != nil {
				t.Errorf("%s names %s, which is not there", page, match[1])
			}
		}
	}
}

var pageInCode = regexp.MustCompile(`(docs/[A-Za-z/-]+\.md)(?:#([a-z0-9-]+))?`)

// Every page and heading that a message or a comment names must exist.
func TestLinksInCode(t *testing.T) {
	module := os.DirFS(moduleRoot(t))
	err := fs.WalkDir(module, "harness", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" {
			return err
		}
		for _, match := range pageInCode.FindAllStringSubmatch(read(t, name), -1) {
			if page, err := fs.ReadFile(module, match[1]); err != nil || match[2] != "" && !anchors(string(page))[match[2]] {
				t.Errorf("%s names %s, which is not there", name, match[0])
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// anchors returns the link anchors of a page's headings.
func anchors(text string) map[string]bool {
	known := map[string]bool{}
	for _, match := range heading.FindAllStringSubmatch(withoutBlocks(text), -1) {
		id := notInID.ReplaceAllString(strings.ToLower(strings.TrimSpace(match[1])), "")
		known[strings.ReplaceAll(id, " ", "-")] = true
	}
	return known
}

func withoutBlocks(text string) string {
	var kept []string
	inside := false
	for line := range strings.SplitSeq(text, "\n") {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			inside = !inside
		} else if !inside {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "\n")
}

// Every `package.Name` in the docs must exist.
func TestNamesInCode(t *testing.T) {
	for _, page := range pages(t) {
		text := withoutBlocks(read(t, filepath.FromSlash(page)))
		for _, match := range nameInCode.FindAllStringSubmatch(text, -1) {
			folder, found := packageFolder(t, match[1])
			if !found {
				continue // not one of our packages
			}
			declared := regexp.MustCompile(`(?m)^(?:func (?:\([^)]*\) )?|type |\t|var |const )` +
				match[2] + `\b`)
			if !declares(t, folder, declared) {
				t.Errorf("%s names %s.%s, which package %s does not declare", page, match[1], match[2],
					match[1])
			}
		}
	}
}

func declares(t *testing.T, folder string, declared *regexp.Regexp) bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if declared.Match(content) {
			return true
		}
	}
	return false
}

var (
	proof         = regexp.MustCompile("`([a-z]+)\\.((?:Test|Fuzz)[A-Za-z0-9]+)`")
	proofByScript = regexp.MustCompile("`([a-z-]+\\.txtar)`(?: \\(([^)]+)\\))?")
)

// Each false green must name a test that exists.
func TestFalseGreensAreProved(t *testing.T) {
	const page = "docs/internals/FALSE-GREENS.md"
	for row := range strings.SplitSeq(read(t, page), "\n") {
		if !strings.HasPrefix(row, "- ") && !strings.HasPrefix(row, "| ") || strings.HasSuffix(row, "| test |") {
			continue
		}
		proofs := proof.FindAllStringSubmatch(row, -1)
		scripts := proofByScript.FindAllStringSubmatch(row, -1)
		if len(proofs)+len(scripts) == 0 {
			t.Errorf("%s: no test is named: %s", page, row)
		}
		for _, named := range proofs {
			if !testExists(t, named[1], named[2]) {
				t.Errorf("%s: %s.%s is not in the tree: name the test that proves %q",
					page, named[1], named[2], row)
			}
		}
		for _, named := range scripts {
			archive := read(t, filepath.Join("harness", "selftest", "testdata", named[1]))
			for scenario := range strings.SplitSeq(named[2], ", ") {
				if named[2] != "" && !strings.Contains(archive, "\n-- "+scenario+".yaml --\n") {
					t.Errorf("%s: %s, which is to prove %q, has no %s.yaml", page, named[1], row, scenario)
				}
			}
		}
	}
}

func packageFolder(t *testing.T, name string) (string, bool) {
	t.Helper()
	for _, parent := range []string{"harness", "harness/*", "harness/*/*", "harness/internal/*/*", "examples/systems", "."} {
		if files, _ := filepath.Glob(filepath.Join(moduleRoot(t), parent, name, "*.go")); len(files) > 0 {
			return filepath.Dir(files[0]), true
		}
	}
	return "", false
}

func testExists(t *testing.T, name, test string) bool {
	t.Helper()
	folder, found := packageFolder(t, name)
	return found && declares(t, folder, regexp.MustCompile(`(?m)^func `+test+`\(`))
}
