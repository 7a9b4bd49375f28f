package build

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"

	"lostreply/harness/input"
	"lostreply/harness/scenario/yaml"
)

// source is a Go file, with the edits that were made so far.
type source struct {
	path    string // absolute
	name    string // relative to the module's root, for messages
	content []byte
}

// region is a part of a file, from one byte offset to another.
type region struct {
	file       *source
	start, end int
}

func (r region) text() string { return string(r.file.content[r.start:r.end]) }

// position is the position of a byte offset, as file:line.
func (s *source) position(offset int) string {
	return fmt.Sprintf("%s:%d", s.name, 1+strings.Count(string(s.content[:offset]), "\n"))
}

// readPackage reads the files of a package that a build on this machine would compile. For an edited file, it
// returns the edited source.
func readPackage(root, folder string, edited map[string]*source) ([]*source, error) {
	if !filepath.IsLocal(folder) {
		return nil, fmt.Errorf("package %q is not a directory below the module's root", folder)
	}
	directory := filepath.Join(root, folder)
	entries, err := os.ReadDir(directory)
	if err != nil {
		return nil, fmt.Errorf("read package %s: %w", folder, err)
	}
	var files []*source
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		path := filepath.Join(directory, name)
		if file, ok := edited[path]; ok {
			files = append(files, file)
			continue
		}
		if err := input.Check(path); err != nil {
			return nil, err
		}
		built, err := build.Default.MatchFile(directory, name)
		if err != nil {
			return nil, fmt.Errorf("read build constraints of %s: %w", path, err)
		}
		if !built {
			continue
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("read source: %w", err)
		}
		files = append(files, &source{path: path, name: filepath.Join(folder, name), content: content})
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("package %s contains no Go files", folder)
	}
	return files, nil
}

// findDeclaration finds the declaration of a function, const, var or type.
func findDeclaration(files []*source, name string) (found *region, err error) {
	var names []string
	wanted := plainName(name)
	for _, file := range files {
		positions := token.NewFileSet()
		tree, err := parser.ParseFile(positions, file.path, file.content, 0)
		if err != nil {
			return nil, fmt.Errorf("parse %s: %w", file.name, err)
		}
		visit := func(name string, start, end token.Pos) {
			names = append(names, name)
			if plainName(name) == wanted {
				found = &region{file, positions.Position(start).Offset, positions.Position(end).Offset}
			}
		}
		for _, declaration := range tree.Decls {
			switch declaration := declaration.(type) {
			case *ast.FuncDecl:
				visit(functionName(declaration), declaration.Type.Pos(), declaration.End())
			case *ast.GenDecl:
				for _, spec := range declaration.Specs {
					switch spec := spec.(type) {
					case *ast.ValueSpec:
						for _, name := range spec.Names {
							visit(name.Name, spec.Pos(), spec.End())
						}
					case *ast.TypeSpec:
						visit(spec.Name.Name, spec.Pos(), spec.End())
					}
				}
			}
		}
		if found != nil {
			return found, nil
		}
	}
	return nil, errors.New(yaml.Unknown("function", name, names))
}

// functionName is a function's name with its receiver: finish, (*Store).finish, Store.finish.
func functionName(function *ast.FuncDecl) string {
	if function.Recv == nil || len(function.Recv.List) == 0 {
		return function.Name.Name
	}
	receiver := function.Recv.List[0].Type
	star, pointer := receiver.(*ast.StarExpr)
	if pointer {
		receiver = star.X
	}
	switch generic := receiver.(type) {
	case *ast.IndexExpr:
		receiver = generic.X
	case *ast.IndexListExpr:
		receiver = generic.X
	}
	name := "?"
	if identifier, ok := receiver.(*ast.Ident); ok {
		name = identifier.Name
	}
	if pointer {
		return "(*" + name + ")." + function.Name.Name
	}
	return name + "." + function.Name.Name
}

var receiverPunctuation = strings.NewReplacer("(", "", ")", "", "*", "", " ", "")

// plainName removes the punctuation of a receiver, so that (*Store).finish and Store.finish are equal. That is safe,
// because a type can't have both methods.
func plainName(name string) string {
	return receiverPunctuation.Replace(name)
}
