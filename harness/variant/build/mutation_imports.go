package build

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// importable are the packages that an edit may use without an import in its file. They are enough to bring back
// a bug, or to end a process at an exact place.
var importable = []string{"context", "errors", "fmt", "os", "strconv", "strings", "sync", "time"}

// fixImports adapts a file's imports to an edit, without moving any line. An import that is no longer used
// becomes a blank one, because the compiler refuses unused imports. A missing import of an importable package
// is added to the line of the package clause.
func fixImports(before, after []byte, name string) ([]byte, error) {
	old, err := parseFile(before, name)
	if err != nil {
		return nil, err
	}
	edited, err := parseFile(after, name)
	if err != nil {
		return nil, err
	}
	type replacement struct {
		start, end int
		text       string
	}
	var imported []string
	var changes []replacement
	for _, spec := range edited.file.Imports {
		names := importNames(spec)
		imported = append(imported, names...)
		if !old.usesAny(names) || edited.usesAny(names) {
			continue
		}
		end := edited.offset(spec.Path.Pos())
		start := end
		if spec.Name != nil {
			start = edited.offset(spec.Name.Pos())
		}
		changes = append(changes, replacement{start, end, "_ "})
	}
	clause := edited.offset(edited.file.Name.End())
	for _, added := range slices.Backward(importable) {
		if edited.names[added] && !old.names[added] && !slices.Contains(imported, added) {
			changes = append(changes, replacement{clause, clause, "; import " + strconv.Quote(added)})
		}
	}
	// From the end of the file, so that the offsets stay valid.
	slices.SortStableFunc(changes, func(a, b replacement) int { return b.start - a.start })
	for _, change := range changes {
		after = splice(after, change.start, change.end, change.text)
	}
	return after, nil
}

func splice(content []byte, start, end int, replacement string) []byte {
	return slices.Concat(content[:start], []byte(replacement), content[end:])
}

// parsedFile is a Go file, with the names of the packages that it uses.
type parsedFile struct {
	file      *ast.File
	positions *token.FileSet
	names     map[string]bool // names before a dot that the file does not declare; most are packages
}

func parseFile(content []byte, name string) (parsedFile, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, content, parser.ParseComments)
	if err != nil {
		return parsedFile{}, fmt.Errorf("parse: %w", err)
	}
	names := map[string]bool{}
	ast.Inspect(file, func(node ast.Node) bool {
		if selector, ok := node.(*ast.SelectorExpr); ok {
			if name, ok := selector.X.(*ast.Ident); ok && slices.Contains(file.Unresolved, name) {
				names[name.Name] = true
			}
		}
		return true
	})
	return parsedFile{file, positions, names}, nil
}

func (f parsedFile) usesAny(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return f.names[name] })
}

func (f parsedFile) offset(at token.Pos) int { return f.positions.Position(at).Offset }

var (
	majorVersion  = regexp.MustCompile(`^v[0-9]+$`)
	versionSuffix = regexp.MustCompile(`\.v[0-9]+$`)
)

// importNames returns the names by which the file may refer to an import. If the import has an explicit name, that is
// the only one. Otherwise importNames guesses from the path, because it does not read the imported package.
func importNames(spec *ast.ImportSpec) []string {
	if spec.Name != nil {
		return []string{spec.Name.Name}
	}
	imported, err := strconv.Unquote(spec.Path.Value)
	if err != nil {
		return nil
	}
	last := path.Base(imported)
	if majorVersion.MatchString(last) {
		last = path.Base(path.Dir(imported))
	}
	last = versionSuffix.ReplaceAllString(last, "")
	parts := strings.FieldsFunc(last, func(r rune) bool { return r == '-' || r == '.' })
	return append(parts, last, strings.Join(parts, ""))
}
