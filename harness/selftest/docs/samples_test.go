package docs

import (
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"go.yaml.in/yaml/v3"

	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	problems "lostreply/harness/scenario/yaml"
)

// Every YAML sample must pass lint. One that is only an excerpt is merged into the project in testdata/samples.txtar.
func TestYAMLSamplesPassLint(t *testing.T) {
	for _, page := range pages(t) {
		files := map[string]string{} // a page's samples may build on its earlier, complete ones
		for _, file := range txtar.Parse([]byte(read(t, "harness/selftest/docs/testdata/samples.txtar"))).Files {
			files[file.Name] = string(file.Data)
		}
		for _, each := range blocks(read(t, page)) {
			language, role, _ := strings.Cut(each.info, " ")
			if language != "yaml" || role == "workflow" || role == "gitlab" || role == "kubernetes" {
				continue
			}
			t.Run(fmt.Sprintf("%s:%d", page, each.line), func(t *testing.T) {
				if strings.HasSuffix(role, ".yaml") { // a copy of a file, whose other files are in its directory
					track(t, filepath.Dir(role))
					if !strings.Contains(read(t, role), each.text) {
						t.Errorf("it differs from %s", role)
					}
					lint(t, filepath.Join(moduleRoot(t), filepath.Dir(role)))
					return
				}
				for _, text := range alternativesIn(each.text) {
					lintSample(t, files, text)
				}
			})
		}
	}
}

// alternativesIn splits a sample in which each line shows another value of one key.
func alternativesIn(text string) []string {
	key, _, _ := strings.Cut(text, " ")
	if lines := strings.Split(strings.TrimSpace(text), "\n"); strings.Count("\n"+text, "\n"+key+" ") == len(lines) {
		return lines
	}
	return []string{text}
}

// placeOf returns the file that a sample belongs in, and the keys below which it stands.
func placeOf(sample map[string]any) (file string, keys []string) {
	has := func(key string) bool { return sample[key] != nil }
	switch {
	case has("steps"):
		return "a.yaml", nil
	case has("objects"), has("decline"):
		return "services/acme.yaml", nil
	case has("buy"):
		return "services/acme.yaml", []string{"calls"}
	case has("sign"):
		return "services/acme.yaml", []string{"webhooks"}
	case has("calls"):
		return "services/adyen.yaml", nil
	}
	return scenario.SystemFile, nil
}

func lintSample(t *testing.T, files map[string]string, text string) {
	var parsed any
	if err := yaml.Unmarshal([]byte(text), &parsed); err != nil {
		t.Fatal(err)
	}
	sample, isMapping := parsed.(map[string]any)
	if !isMapping { // a comment, or the steps of a workflow
		return
	}
	file, keys := placeOf(sample)
	folder := filepath.Join(t.TempDir(), "tests")
	if file == scenario.SystemFile && sample["system"] != nil && sample["facts"] != nil {
		files[file] = text
	}
	for name, content := range files {
		write(t, filepath.Join(folder, name), content)
	}
	for _, key := range keys {
		sample = map[string]any{key: sample}
	}
	merged := mergeInto(t, files[file], sample)
	write(t, filepath.Join(folder, file), merged)
	if file == "a.yaml" { // it may be for a system of any name
		write(t, filepath.Join(folder, scenario.SystemFile),
			mergeInto(t, files[scenario.SystemFile], map[string]any{"system": valueOf(t, merged)["system"]}))
		lint(t, folder)
		return
	}
	system, err := scenario.LoadSystem(folder)
	if err != nil {
		t.Fatal(err)
	}
	expectNoMistake(t, system.Lint())
}

func valueOf(t *testing.T, text string) map[string]any {
	value := map[string]any{}
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// mergeInto adds a sample's keys to a file. Of a mapping such as programs, the file keeps the entries that the sample lacks.
func mergeInto(t *testing.T, file string, sample map[string]any) string {
	merged := valueOf(t, file)
	for key, value := range sample {
		entries, hasEntries := value.(map[string]any)
		if old, isMapping := merged[key].(map[string]any); isMapping && hasEntries {
			maps.Copy(old, entries)
		} else {
			merged[key] = value
		}
	}
	text, err := yaml.Marshal(merged)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func lint(t *testing.T, folder string) {
	suite, err := scenario.Load(step.All(), folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, each := range suite.Scenarios {
		expectNoMistake(t, append(scenario.Lint(each), each.System.Lint()...))
	}
}

// expectNoMistake fails at any warning, except that a sample's program is not installed here.
func expectNoMistake(t *testing.T, warnings problems.Problems) {
	for _, each := range warnings {
		if !strings.Contains(each.Message, ": no command ") {
			t.Error(each)
		}
	}
}
