package build

import (
	"fmt"
	"go/ast"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A link takes a second, and a system has dozens of mutations. So one binary carries many, as "mutant schemata" do
// (Untch, Offutt and Harrold, 1993). Each edited function gets a copy, and the original begins with a jump to it:
//
//	func (s *Store) finish(id int) error { if lostreplyMutation == "7f3a…" { return s.mutated7f3a_finish(id) }; …
//
// The binary has a hard link in a directory for each mutation, and reads that directory's name when it starts.

// selector is the template of a Go file that selects the active mutation at startup, from the name of the executable's
// directory. Its arguments are the package name, the length of a directory name, and all valid directory names.
const selector = `package %s

import (
	"os"
	"path/filepath"
	"strings"
)

var lostreplyMutation = func() string {
	path, _ := os.Executable()
	folder := filepath.Base(filepath.Dir(path))
	if len(folder) != %d || !strings.Contains(%q, folder) {
		panic("a program with a mutation must run from its place in lostreply's cache, and this is " + path)
	}
	return folder
}()
`

// carrier generates the sources for one binary that contains several mutations, one of which is selected at startup.
type carrier struct {
	names    []string                  // of the mutations' directories
	added    map[string][]byte         // by path, the files with the copies
	jumps    map[string]map[int]string // by path and offset in the original
	packages map[string]string         // by directory, the name
}

func newCarrier() *carrier {
	return &carrier{added: map[string][]byte{}, jumps: map[string]map[int]string{}, packages: map[string]string{}}
}

// add adds the edited files of a mutation. It returns false, and adds nothing, if they differ from the originals in
// more than the bodies of plain functions.
func (c *carrier) add(name string, edited map[string][]byte) bool {
	var all []copies
	for path, content := range edited {
		each, ok := copiesOf(name, path, content)
		if !ok {
			return false
		}
		all = append(all, each)
	}
	for _, each := range all {
		c.added[strings.TrimSuffix(each.path, ".go")+"_"+name+".go"] = each.file
		c.packages[filepath.Dir(each.path)] = each.packageName
		if c.jumps[each.path] == nil {
			c.jumps[each.path] = map[int]string{}
		}
		for offset, jump := range each.jumps {
			c.jumps[each.path][offset] += jump
		}
	}
	c.names = append(c.names, name)
	return true
}

// files returns the contents of the build overlay, keyed by path.
func (c *carrier) files() (map[string][]byte, error) {
	files := maps.Clone(c.added)
	for folder, name := range c.packages {
		files[filepath.Join(folder, "lostreply_mutation.go")] = fmt.Appendf(nil,
			selector, name, len(c.names[0]), strings.Join(c.names, " "))
	}
	for path, jumps := range c.jumps {
		content, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		for _, offset := range slices.Backward(slices.Sorted(maps.Keys(jumps))) {
			content = splice(content, offset, offset, jumps[offset])
		}
		files[path] = content
	}
	return files, nil
}

// copies are the functions that a mutation has edited in one file.
type copies struct {
	path, packageName string
	file              []byte
	jumps             map[int]string
}

func copiesOf(name, path string, edited []byte) (c copies, ok bool) {
	original, err := os.ReadFile(path)
	before, beforeErr := parseFile(original, path)
	after, afterErr := parseFile(edited, path)
	if err != nil || beforeErr != nil || afterErr != nil || len(before.declarations()) != len(after.declarations()) {
		return copies{}, false
	}
	c = copies{path: path, packageName: after.file.Name.Name, jumps: map[int]string{}}
	var functions string
	for i, old := range before.declarations() {
		changed := after.declarations()[i]
		if before.text(original, old.Pos(), old.End()) == after.text(edited, changed.Pos(), changed.End()) {
			continue
		}
		from, wasFunction := old.(*ast.FuncDecl)
		to, isFunction := changed.(*ast.FuncDecl)
		if !wasFunction || !isFunction ||
			before.text(original, from.Pos(), from.Body.Pos()) != after.text(edited, to.Pos(), to.Body.Pos()) {
			return copies{}, false
		}
		newName := "mutated" + name + "_" + to.Name.Name
		call, canJump := callOf(to, newName)
		rest := after.text(edited, to.Name.End(), to.End())
		if !canJump || strings.Contains(rest, "recover()") { // that works only in the deferred function itself
			return copies{}, false
		}
		c.jumps[before.offset(from.Body.Lbrace)+1] = fmt.Sprintf(" if lostreplyMutation == %q { %s };", name, call)
		functions += fmt.Sprintf("//line %s:%d:1\n%s%s%s\n", path, after.positions.Position(to.Pos()).Line,
			after.text(edited, to.Pos(), to.Name.Pos()), newName, rest)
	}
	head := "package " + c.packageName + "\n"
	used, err := parseFile([]byte(head+functions), path)
	for _, spec := range after.file.Imports {
		if err == nil && used.usesAny(importNames(spec)) {
			head += "import " + after.text(edited, spec.Pos(), spec.End()) + "\n"
		}
	}
	c.file = []byte(head + functions)
	return c, err == nil
}

// callOf generates Go code that forwards function's parameters to the function called name and returns, such as "return
// s.name(id)". ok is false if function is generic, or if a parameter or the receiver is unnamed.
func callOf(function *ast.FuncDecl, name string) (statements string, ok bool) {
	namesOf := func(fields *ast.FieldList) (names []string) {
		for _, field := range fields.List {
			if len(field.Names) == 0 {
				names = append(names, "_")
			}
			for _, each := range field.Names {
				names = append(names, each.Name)
			}
			if _, isVariadic := field.Type.(*ast.Ellipsis); isVariadic {
				names[len(names)-1] += "..."
			}
		}
		return names
	}
	arguments := namesOf(function.Type.Params)
	ok = function.Type.TypeParams == nil && !slices.Contains(arguments, "_") && !slices.Contains(arguments, "_...")
	if function.Recv != nil {
		receiver := namesOf(function.Recv)[0]
		name, ok = receiver+"."+name, ok && receiver != "_"
	}
	call := name + "(" + strings.Join(arguments, ", ") + ")"
	if function.Type.Results == nil {
		return call + "; return", ok
	}
	return "return " + call, ok
}
