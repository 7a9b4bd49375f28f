package build

import (
	"errors"
	"fmt"
	"go/format"
	"regexp"
	"strings"

	"lostreply/harness/scenario"
)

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
