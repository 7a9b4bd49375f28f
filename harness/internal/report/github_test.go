package report_test

import (
	"regexp"
	"strings"
	"testing"

	"lostreply/harness/internal/report"
)

func TestOneAnnotationForEachFailure(t *testing.T) {
	var out strings.Builder
	text := closed(t, &out, report.NewAnnotated(&out, report.Options{}), report.End{}, searched())
	annotations := regexp.MustCompile(`(?m)^::error .*`).FindAllString(text, -1)
	if len(annotations) != 2 {
		t.Fatalf("two failures have %d annotations:\n%s", len(annotations), text)
	}
	for i, fault := range []string{"(fault first)", "(fault second)"} {
		if strings.Count(annotations[i], "FAIL ") != 2 || strings.Count(annotations[i], fault) != 1 {
			t.Errorf("the annotation must have both checks, and %s once: %s", fault, annotations[i])
		}
	}
}

func TestSummaryBeginsWithTheFailure(t *testing.T) {
	unclear := inconclusive()
	unclear.Judge()
	text := written(t, "github", sampleEnd, unclear, searched())
	if !regexp.MustCompile("^## lostreply: fail\n\n### mail S1\n\nsent once\n\n```\nFAIL ").MatchString(text) {
		t.Errorf("the summary begins with something else:\n%s", text)
	}
}
