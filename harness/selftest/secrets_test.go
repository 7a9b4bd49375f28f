package selftest

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// secret is in the environment of these tests, and in no file.
const secret = "sk_live-51H8xAbCdEfGh"

// private opens the shared fixture and loads an archive's only scenario. Workers inherit this test's environment.
func private(t *testing.T, archive, file string) (*prepare.Shared, *scenario.Scenario) {
	t.Helper()
	if err := lookAtSources(); err != nil {
		t.Fatal(err)
	}
	t.Setenv("STRIPE_SECRET_KEY", secret)
	suite, err := scenario.Load(step.All(), filepath.Join(unpack(t, archive), file))
	if err != nil {
		t.Fatal(err)
	}
	in, err := prepare.Open(prepare.Options{
		SaveResults: true, Log: func(line string) { t.Log(line) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := in.Close(t.Context()); err != nil {
			t.Error(err)
		}
	})
	return in, suite.Scenarios[0]
}

// expectConcealed fails if text contains any ten consecutive characters of the secret.
func expectConcealed(t *testing.T, where, text string) {
	t.Helper()
	for from := range len(secret) - 9 {
		if at := strings.Index(text, secret[from:from+10]); at >= 0 {
			t.Errorf("%s shows the secret: %s", where, text[max(0, at-200):min(len(text), at+40)])
			return
		}
	}
}

func TestNoReportShowsASecretOfTheCaller(t *testing.T) {
	in, s := private(t, "secrets", "everywhere.yaml")
	r := runner.RunScenario(t.Context(), in, s, runner.Hooks{})
	told := report.Evidence(r)
	expectConcealed(t, "evidence", string(told))
	saved, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	expectConcealed(t, "a saved result", string(saved))
	for _, asked := range []string{
		"insert into letter values ('$STRIPE_SECRET_KEY')", `\nIdempotency-Key: $STRIPE_SECRET_KEY\n`,
	} {
		if !strings.Contains(string(saved), asked) {
			t.Errorf("a saved result does not tell what was asked, %q:\n%s", asked, saved)
		}
	}
	for _, format := range report.Formats() {
		var out bytes.Buffer
		reporter := format.New(&out, report.Options{Verbose: true})
		reporter.Result(r)
		if err := reporter.Close(report.End{}); err != nil {
			t.Fatal(err)
		}
		expectConcealed(t, format.Name, out.String())
	}
	// Checks compare the real value, but reports show the variable's name.
	for _, want := range []string{
		"ok   push ref", "ok   tell prints", "FAIL letters (expected=[], actual=[$STRIPE_SECRET_KEY])",
	} {
		if !strings.Contains(string(told), want) {
			t.Errorf("evidence does not have %q:\n%s", want, told)
		}
	}
}

func TestASetUpThatFailsShowsNoSecret(t *testing.T) {
	in, s := private(t, "secrets", "broken/setup.yaml")
	err := in.Prepare(t.Context(), []*scenario.Scenario{s})
	if err == nil || !strings.Contains(err.Error(), "no migration with $STRIPE_SECRET_KEY") {
		t.Fatalf("the error does not have the setup's last line: %v", err)
	}
	expectConcealed(t, "the error", err.Error())
}
