package recorded

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
)

// applications are the folders in examples/applications of which one try is recorded.
var applications = []string{"ghost", "medusa", "oscar"}

func applicationFile(name, extension string) string {
	return filepath.Join("testdata", "applications", name+extension)
}

// TestApplications shows what today's code prints for whole applications, and counts how much of that is of use.
func TestApplications(t *testing.T) {
	requireAll(t)
	t.Parallel()
	for _, name := range applications {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			replay := replayIn(t, dir, applicationFile(name, extension))
			printer := render.Printer{Command: "lostreply", Folder: project.DefaultDir}
			dryRun := printer.DryRun(replay.DryRun())
			expectGolden(t, applicationFile(name, ".dry-run.txt"), dryRun)
			expectSize(t, "the dry run", dryRun, 40)

			report, verdicts, err := replay.Report(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			var lacking string
			for _, v := range verdicts {
				for _, each := range v.RunRequests() {
					lacking += strings.TrimSpace(each.Key) + "\n"
				}
			}
			if known, _ := os.ReadFile(applicationFile(name, ".lacks.txt")); lacking != string(known) {
				t.Errorf("these runs are not recorded, see README.md:\n%sThe known ones are:\n%s", lacking, known)
			}
			expectAllReported(t, verdicts, report)
			expectPicturesFit(t, report.PageFile)
			report.PageFile = strings.TrimPrefix(report.PageFile, dir+"/")
			for i, f := range report.Findings {
				report.Findings[i].File = strings.TrimPrefix(f.File, dir+"/")
			}
			expectGolden(t, applicationFile(name, ".txt"), printer.Result(report))
			expectOneScreen(t, printer, report)

			score := scoreOf(t, report, applicationFile(name, ".labels.yaml"))
			t.Log("\n" + score)
			expectGolden(t, applicationFile(name, ".score.txt"), score)
		})
	}
}

// labelNames say what a finding or a question is worth to the application's owner: see README.md.
var labelNames = []string{"harmful", "harmless", "false", "repeated"}

// labels has the label of each finding or question, by its name. The reason follows it:
//
//	order-stripe-capture-no-retry: harmful. The money is taken, and there is no order
type labels map[string]string

// scoreOf counts the labels of a report, and lists them in its order.
func scoreOf(t *testing.T, report render.Report, labelsFile string) string {
	t.Helper()
	var known struct{ Findings, Questions labels }
	text, err := os.ReadFile(labelsFile)
	if err == nil {
		err = yaml.Unmarshal(text, &known)
	}
	if err != nil {
		t.Fatalf("read the labels: %v", err)
	}
	var findings, questions []string
	for _, f := range report.Findings {
		findings = append(findings, f.Name)
	}
	for _, q := range report.Questions {
		questions = append(questions, q.Name)
	}
	ofFindings, findingsErr := known.Findings.score("finding", findings)
	ofQuestions, questionsErr := known.Questions.score("question", questions)
	if err := errors.Join(findingsErr, questionsErr); err != nil {
		t.Errorf("%s:\n%v", labelsFile, err)
	}
	return ofFindings + ofQuestions
}

// score counts the labels of some names, which are of a kind such as "finding". Its error has each name without a
// label, and each label without a name.
func (l labels) score(kind string, names []string) (text string, err error) {
	counts, list := map[string]int{}, ""
	for _, name := range names {
		label, reason, _ := strings.Cut(l[name], ". ")
		if !slices.Contains(labelNames, label) || reason == "" {
			err = errors.Join(err, fmt.Errorf("the %s %s needs one of the labels %q, a full stop and the reason",
				kind, name, labelNames))
		}
		counts[label]++
		list += fmt.Sprintf("   %-9s %s\n", label, name)
	}
	for _, name := range slices.Sorted(maps.Keys(l)) {
		if !slices.Contains(names, name) {
			err = errors.Join(err, fmt.Errorf("the %s %s is gone (%s). If it has a new name, carry its label over",
				kind, name, l[name]))
		}
	}
	var cells []string
	for _, label := range labelNames {
		cells = append(cells, fmt.Sprint(counts[label], " ", label))
	}
	return fmt.Sprintf("%ss: %s\n%s", kind, strings.Join(cells, ", "), list), err
}
