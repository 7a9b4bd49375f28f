//go:build long

package docs

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness/internal/testinput"
)

// TestSearchRecipes runs the recipes on a correct program, and on one with a bug for each of them.
func TestSearchRecipes(t *testing.T) {
	track(t, "harness/selftest/docs/testdata/store")
	const page = "docs/guides/RECIPES.md"
	guide, project := read(t, page), t.TempDir()
	write(t, filepath.Join(project, "system.yaml"), blocksOf(t, page, guide, "yaml system")[0].text)
	for i, each := range blocksOf(t, page, guide, "yaml scenario") {
		text := each.text
		// These kinds find the bugs.
		kinds := "faults: crash"
		if strings.Contains(text, "capture") {
			kinds = "faults: race"
		} else if strings.Contains(text, "concurrently") {
			kinds = "faults: [crash, race]"
		}
		text = strings.Replace(text, "faults: transient", kinds, 1)
		text = strings.Replace(text, "[transient, declined-payment]",
			`{only: [store-error, declined-payment], not_at: ["failed-read: *", "lock-timeout: *"]}`, 1)
		text = strings.Replace(text, "[transient, poison-job, retries-run-out]", "poison-job", 1)
		write(t, filepath.Join(project, fmt.Sprintf("example-%d.yaml", i)), text)
	}
	standIn(t, "store", "harness/selftest/docs/testdata/store")
	out, status := shell(t, project, "./run.sh lint --strict . && ./run.sh .")
	if strings.Contains(out, "needs a virtual clock") {
		testinput.Skip(t, out)
	}
	if status != 0 {
		t.Errorf("%s: the correct program fails with status %d:\n%s", page, status, out)
	}
	out, _ = shell(t, project, "BROKEN=1 ./run.sh . --format json --out out")
	var report any
	text, err := os.ReadFile(filepath.Join(project, "out", "report.json"))
	if err == nil {
		err = json.Unmarshal(text, &report)
	}
	if err == nil {
		err = schemaIn(t, "docs/report.schema.json").Validate(report)
	}
	if err != nil {
		t.Errorf("the JSON report of the searches: %v", err)
	}
	for _, want := range []string{
		"an acknowledged order exists", "charged exactly if paid", "no email after it is marked as sent", "balances", "bookings",
		"no job is left", "sessions", "credited", "both are cancelled", "the old order is paid, status",
	} {
		if !strings.Contains(out, "FAIL "+want+":") {
			t.Errorf("%s: the broken program passes the check %q:\n%s", page, want, out)
		}
	}
}
