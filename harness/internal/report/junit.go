package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"lostreply/harness/check"
	"lostreply/harness/internal/plain"
)

// junitXML writes a suite for each system, and a test case for each scenario. A failed scenario is a failure, and an
// inconclusive one is an error. The XML follows Jenkins's schema (junit-10.xsd of its xunit plugin).
type junitXML struct {
	out     io.Writer
	options Options
	suites  []*junit.Testsuite
	took    map[string]time.Duration // by suite
}

func newJUnit(out io.Writer, options Options) Reporter {
	return &junitXML{out: out, options: options, took: map[string]time.Duration{}}
}

func (j *junitXML) suite(name string) *junit.Testsuite {
	at := slices.IndexFunc(j.suites, func(s *junit.Testsuite) bool { return s.Name == name })
	if at < 0 {
		at = len(j.suites)
		j.suites = append(j.suites, &junit.Testsuite{Name: name, ID: at})
	}
	return j.suites[at]
}

func (j *junitXML) Result(r Result) {
	testcase := junit.Testcase{
		Name: r.Scenario, Classname: r.System, Time: seconds(r.Duration),
		SystemOut: &junit.Output{Data: xmlText(fmt.Sprintf("%s\n%s\n%s",
			r.Title, timingNote(r), strings.Join(statements(r), "\n")))},
	}
	switch {
	case r.Skipped != "":
		testcase.Skipped = &junit.Result{Message: xmlText(r.Skipped)}
	case r.Verdict == check.Fail:
		testcase.Failure = j.problem(r, check.Fail)
	case r.Verdict == check.Inconclusive:
		testcase.Error = j.problem(r, check.Inconclusive)
	}
	j.suite(r.System).AddTestcase(testcase)
	j.took[r.System] += r.Duration
}

// problem lists everything that did not pass. Its message is the first outcome that has the given verdict.
func (j *junitXML) problem(r Result, verdict check.Verdict) *junit.Result {
	var text strings.Builder
	problem := &junit.Result{Type: verdict.String(), Message: "nothing was checked"}
	found := false
	for _, o := range notPassed(r) {
		if o.verdict == verdict && !found {
			problem.Message, found = xmlText(o.statement()), true
		}
		fmt.Fprintln(&text, o.statement())
		for _, line := range explanation(r, o.entry, j.options.Rerun) {
			fmt.Fprintln(&text, "  "+line)
		}
	}
	problem.Data = xmlText(text.String())
	return problem
}

func statements(r Result) []string {
	var lines []string
	for _, o := range outcomes(r) {
		if lines = append(lines, o.statement()); o.entry.Line.Known != "" {
			lines[len(lines)-1] = o.passed()
		}
	}
	return append(lines, coverageLines(r)...)
}

// Close writes the XML. If lostreply had an error, or did not run all scenarios, Close adds a test case with an error.
// Many programs look only at test cases, and would otherwise show a pass.
func (j *junitXML) Close(end End) error {
	var runError *junit.Result
	switch {
	case end.Error != "":
		runError = &junit.Result{Type: "error", Message: "error in lostreply", Data: xmlText(end.Error)}
	case end.NotRun > 0:
		message := fmt.Sprintf("scenarios that were selected but did not run: %d", end.NotRun)
		runError = &junit.Result{Type: "not run", Message: message}
	}
	if runError != nil {
		j.suite("lostreply").AddTestcase(junit.Testcase{Name: "harness", Classname: "lostreply", Error: runError})
	}
	suites := junit.Testsuites{Name: "lostreply", Time: seconds(end.Took)}
	for _, suite := range j.suites {
		suite.Time = seconds(j.took[suite.Name])
		suites.AddSuite(*suite)
	}
	suites.Skipped = 0 // the schema allows this attribute only on a single suite
	if _, err := io.WriteString(j.out, `<?xml version="1.0" encoding="UTF-8"?>`+"\n"); err != nil {
		return fmt.Errorf("write JUnit XML: %w", err)
	}
	if err := suites.WriteXML(j.out); err != nil {
		return fmt.Errorf("write JUnit XML: %w", err)
	}
	return nil
}

// seconds formats d with three decimals, the most that the JUnit schema allows.
func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }

// xmlText replaces the characters that XML does not allow, even escaped. The XML may be printed in a log.
func xmlText(text string) string {
	return plain.Text(strings.Map(func(r rune) rune {
		if r == '\t' || r == '\n' || r >= ' ' && r != 0xFFFE && r != 0xFFFF {
			return r
		}
		return '\uFFFD'
	}, strings.ToValidUTF8(text, "\uFFFD")))
}
