package build

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"lostreply/harness/input"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// LoadMutations reads all mutations in a folder, sorted by file name. It reports the mistakes in all files at once, as
// yaml.Problems. It returns an error if the folder has no mutations.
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

// LoadMutation reads one mutation in a folder. If there is no such mutation, the error suggests a similar name.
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
		extension := filepath.Ext(entry.Name())
		if !entry.IsDir() && entry.Name() != scenario.UnfailedFile && (extension == ".yaml" || extension == ".yml") {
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
	content, err := input.ReadFile(file)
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
