package report

import (
	"bytes"
	_ "embed" // the page's template
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"path/filepath"

	"lostreply/harness/input"
	"lostreply/harness/report/picture"
)

//go:embed compare.html
var compareTemplate string

// pair is a scenario whose runs differ.
type pair struct {
	Name, Title   string
	Before, After side
}

type side struct {
	Verdict string
	Picture template.HTML
}

// CompareHTML writes a page with two pictures of each scenario that changed, and returns how many changed. The paths
// old and new are folders that `--out` wrote, or JSON files in such folders.
func CompareHTML(out io.Writer, old, new string) (changed int, err error) {
	before, err := loadResults(old)
	if err != nil {
		return 0, err
	}
	after, err := loadResults(new)
	if err != nil {
		return 0, err
	}
	beforeByName := map[string]Result{}
	for _, r := range before {
		beforeByName[r.System+" "+r.Scenario] = r
	}
	var pairs []pair
	common := 0
	for _, r := range after {
		name := r.System + " " + r.Scenario
		if _, ok := beforeByName[name]; !ok {
			continue
		}
		common++
		first, second := beforeByName[name].Picture(), r.Picture()
		first.Title, second.Title = "", ""
		if first.Matches(second) {
			continue
		}
		first.ComparedWith, second.ComparedWith = second.Lines, first.Lines
		pairs = append(pairs, pair{
			Name: name, Title: r.Title,
			Before: side{verdictWord(beforeByName[name]), template.HTML(first.Inline())},
			After:  side{verdictWord(r), template.HTML(second.Inline())},
		})
	}
	if common == 0 {
		return 0, fmt.Errorf("%s and %s have no scenario in common", old, new)
	}
	page, err := template.New("compare").Parse(compareTemplate)
	if err == nil {
		err = page.Execute(out, struct {
			Style template.CSS
			Pairs []pair
		}{template.CSS(picture.Style), pairs})
	}
	if err != nil {
		return 0, fmt.Errorf("write the page: %w", err)
	}
	return len(pairs), nil
}

// loadResults reads the results that `run --out` saved.
func loadResults(path string) ([]Result, error) {
	var results []Result
	err := filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(file) != ".json" || entry.Name() == "report.json" {
			return err
		}
		text, err := input.ReadFile(file)
		if err != nil {
			return err
		}
		var name struct{ Scenario string }
		if err := json.Unmarshal(text, &name); err != nil || name.Scenario == "" {
			return errors.Join(fmt.Errorf("%s is not a saved result", file), err)
		}
		var result Result
		strict := json.NewDecoder(bytes.NewReader(text))
		strict.DisallowUnknownFields()
		if strict.Decode(&result) != nil {
			return fmt.Errorf("%s was saved by another version of lostreply: run its scenario again", file)
		}
		results = append(results, result)
		return nil
	})
	if err == nil && len(results) == 0 {
		err = errors.New("it contains no saved result: `run --out DIR` writes them")
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return results, nil
}
