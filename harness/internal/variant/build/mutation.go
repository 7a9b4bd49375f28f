package build

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// LoadMutations reads all mutations in a directory, sorted by file name. It reports the mistakes in all files at once,
// as yaml.Problems. It returns an error if the directory has no mutations.
func LoadMutations(folder string) ([]*scenario.Mutation, error) {
	files, err := mutationFiles(folder)
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no mutations in %s: it contains no *.yaml", folder)
	}
	var (
		mutations []*scenario.Mutation
		problems  yaml.Problems
		first     = map[string]yaml.Position{}
	)
	for _, file := range files {
		mutation, fileProblems := loadMutation(file)
		problems = append(problems, fileProblems...)
		if mutation == nil {
			continue
		}
		name := mutation.Name
		if earlier, taken := first[name.Value]; taken {
			problems = append(problems, yaml.Problem{At: name.At, Message: fmt.Sprintf(
				"a second mutation is called %s: the first is at %s", name.Value, earlier)})
			continue
		}
		first[name.Value] = name.At
		mutations = append(mutations, mutation)
	}
	if err := problems.Err(); err != nil {
		return nil, err
	}
	return mutations, nil
}

// LoadMutation reads one mutation in a directory. If there is no such mutation, the error suggests a similar name.
func LoadMutation(folder, name string) (*scenario.Mutation, error) {
	files, err := mutationFiles(folder)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, file := range files {
		if mutationName(file) == name {
			mutation, problems := loadMutation(file)
			if err := problems.Err(); err != nil {
				return nil, err
			}
			return mutation, nil
		}
		names = append(names, mutationName(file))
	}
	advice := "there are " + strings.Join(names, ", ")
	if len(names) == 0 {
		advice = "the folder contains none"
	} else if near, ok := yaml.Nearest(name, names); ok {
		advice = "did you mean " + near + "?"
	}
	return nil, fmt.Errorf("no mutation %s in %s: %s", name, folder, advice)
}

func mutationFiles(folder string) ([]string, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, fmt.Errorf("read mutations: %w", err)
	}
	var files []string
	for _, entry := range entries {
		if !entry.IsDir() && entry.Name() != scenario.UnfailedFile && scenario.IsYAML(entry.Name()) {
			files = append(files, filepath.Join(folder, entry.Name()))
		}
	}
	return files, nil
}

func mutationName(file string) string {
	return strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
}

// loadMutation reads a file. If the file has mistakes, but also a name, it returns both the mutation and the
// problems, so that LoadMutations notices a second mutation with this name.
func loadMutation(file string) (*scenario.Mutation, yaml.Problems) {
	content, err := input.ReadConfig(file)
	if err != nil {
		return nil, yaml.Problems{{At: yaml.StartOf(file), Message: err.Error()}}
	}
	mutation := &scenario.Mutation{}
	problems := yaml.Load(file, content, mutation)
	if mutation.Name.Value == "" {
		return nil, problems
	}
	if name := mutationName(file); mutation.Name.Value != name {
		problems = append(problems, yaml.Problem{At: mutation.Name.At, Message: fmt.Sprintf(
			"the mutation is called %s and its file %s: give both the same name",
			mutation.Name.Value, filepath.Base(file))})
	}
	return mutation, problems
}

// CheckApplies checks that a mutation's edits can be made, without a build.
func CheckApplies(system *scenario.System, mutation *scenario.Mutation) error {
	root, err := scenario.ModuleRoot(system.Folder)
	if err != nil {
		return fmt.Errorf("apply the mutation %s: %w", mutation.Name.Value, err)
	}
	_, err = Apply(root, mutation)
	return err
}

// Apply makes a mutation's edits, in order, on copies of the source files. It returns the edited files by their
// paths, which begin with moduleRoot.
func Apply(moduleRoot string, mutation *scenario.Mutation) (map[string][]byte, error) {
	edited := map[string]*source{}
	originals := map[string][]byte{}
	for _, edit := range mutation.Changes() {
		file, content, err := applyEdit(moduleRoot, edit, edited)
		if err != nil {
			return nil, fmt.Errorf("%s: mutation %s: edit of %s in %s: %w", edit.At, mutation.Name.Value,
				edit.Function.Value, edit.Package.Value, err)
		}
		if _, ok := originals[file.path]; !ok {
			originals[file.path] = file.content
		}
		edited[file.path] = &source{path: file.path, name: file.name, content: content}
	}
	contents := make(map[string][]byte, len(edited))
	for path, file := range edited {
		content, err := fixImports(originals[path], file.content, file.name)
		if err != nil {
			return nil, fmt.Errorf("mutation %s: imports of %s: %w", mutation.Name.Value, file.name, err)
		}
		contents[path] = content
	}
	return contents, nil
}

// applyEdit returns the file before the edit, and its content after the edit.
func applyEdit(root string, edit scenario.Edit, edited map[string]*source) (*source, []byte, error) {
	files, err := readPackage(root, edit.Package.Value, edited)
	if err != nil {
		return nil, nil, err
	}
	declaration, err := findDeclaration(files, edit.Function.Value)
	if err != nil {
		return nil, nil, err
	}
	file := declaration.file
	matches := patternOf(edit.Code.Old.Value).FindAllStringIndex(declaration.text(), -1)
	if len(matches) != 1 {
		return nil, nil, fmt.Errorf("the old code occurs %d times, but must occur exactly once (%s)", len(matches),
			file.position(declaration.start))
	}
	start, end := declaration.start+matches[0][0], declaration.start+matches[0][1]
	content := splice(file.content, start, end, strings.TrimSpace(edit.Code.New.Value))
	if string(content) == string(file.content) {
		return nil, nil, errors.New("old and new are the same: the edit changes nothing")
	}
	if _, err := format.Source(content); err != nil {
		return nil, nil, fmt.Errorf("the edited file %s is not valid Go: %w", file.name, err)
	}
	return file, content, nil
}

// codeParts splits code into parts. A part is a word, or any other single character except white space.
var (
	codeParts = regexp.MustCompile(`[\p{L}\p{N}_]+|\S`)
	wordStart = regexp.MustCompile(`^[\p{L}\p{N}_]`)
)

// patternOf returns a pattern that matches the code, however it is spaced or indented. It matches whole words only.
func patternOf(code string) *regexp.Regexp {
	var pattern strings.Builder
	afterWord := false
	for _, part := range codeParts.FindAllString(code, -1) {
		isWord := wordStart.MatchString(part)
		switch {
		case isWord && afterWord:
			pattern.WriteString(`\s+`)
		case pattern.Len() > 0:
			pattern.WriteString(`\s*`)
		case isWord:
			pattern.WriteString(`\b`)
		}
		pattern.WriteString(regexp.QuoteMeta(part))
		afterWord = isWord
	}
	if afterWord {
		pattern.WriteString(`\b`)
	}
	return regexp.MustCompile(pattern.String())
}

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

// importable lists the packages that a source mutation may use even if the mutated file does not import them. They
// suffice to reintroduce a bug or to exit at a specific line.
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

// declarations returns all but the imports.
func (f parsedFile) declarations() []ast.Decl {
	return items.Filter(f.file.Decls, func(each ast.Decl) bool {
		general, ok := each.(*ast.GenDecl)
		return !ok || general.Tok != token.IMPORT
	})
}

func (f parsedFile) text(content []byte, from, to token.Pos) string {
	return string(content[f.offset(from):f.offset(to)])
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
