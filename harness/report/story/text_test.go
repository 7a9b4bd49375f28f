package story

import (
	"fmt"
	"strings"
	"testing"
)

func TestALongStoryKeepsWhatWasDoneTwice(t *testing.T) {
	charge := Line{Worker: "w", Incarnation: 1, To: "Stripe", What: "charges", Done: "charged"}
	lines := []Line{charge, {Worker: "w", Incarnation: 1, What: "killed", Fault: true}}
	for i := range 2 * maxLines {
		lines = append(lines, Line{Worker: "w", Incarnation: 2, To: "Slack", What: fmt.Sprint("posts ", i), Done: "posted"})
	}
	charge.Incarnation, charge.Done, charge.Again = 2, "charged again", true
	told := strings.Join(Text(append(lines, charge)), "\n")
	for _, text := range []string{"✓ charged\n", "✓ charged again"} {
		if !strings.Contains(told, text) {
			t.Errorf("%q is left out:\n%s", text, told)
		}
	}
}
