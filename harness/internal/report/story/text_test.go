package story

import (
	"fmt"
	"strings"
	"testing"

	"lostreply/harness/history"
)

func TestALongStoryKeepsWhatWasDoneTwice(t *testing.T) {
	first, second := history.WorkerID{Worker: "w", Incarnation: 1}, history.WorkerID{Worker: "w", Incarnation: 2}
	charge := Line{WorkerID: first, To: "Stripe", What: "charges", Done: "charged"}
	lines := []Line{charge, {WorkerID: first, What: "killed", Fault: true}}
	for i := range 2 * usualLines {
		lines = append(lines, Line{WorkerID: second, To: "Slack", What: fmt.Sprint("posts ", i), Done: "posted"})
	}
	charge.Incarnation, charge.Done, charge.Again = 2, "charged again", true
	told := strings.Join(Text(append(lines, charge)), "\n")
	for _, text := range []string{"✓ charged\n", "✓ charged again"} {
		if !strings.Contains(told, text) {
			t.Errorf("%q is left out:\n%s", text, told)
		}
	}
}

func TestAnUpdateNeverShowsTheSameValueTwice(t *testing.T) {
	for want, c := range map[string]column{
		"due → paid":                    {old: "due", new: "paid"},
		"paid once more":                {old: "paid", new: "paid"},
		"2027-01-12 23:50:00 (changed)": {old: "2027-01-12 23:50:00.1", new: "2027-01-12 23:50:00.2"},
	} {
		if got := c.transition(); got != want {
			t.Errorf("from %v to %v: got %q, want %q", c.old, c.new, got, want)
		}
	}
}
