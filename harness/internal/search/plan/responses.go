package plan

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/property"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file turns the `status` of a race's sides into checks, since a retry would hide the 500 of the side that loses.

// labelled returns a side with a label, by which a query finds its request.
func labelled(side scenario.Step, race, index int) scenario.Step {
	if send, isSend := side.Action.(*step.Send); isSend && send.Label == "" && len(send.Status) > 0 {
		own := *send
		own.Label = fmt.Sprintf("race %d%c", race+1, 'A'+index)
		side.Action = &own
	}
	return side
}

// ResponseChecks returns a check for the first response to each side that has a `status`, in the runs of the kind race.
// Sides that expect the same of one route share a check.
func (w *Workload) ResponseChecks() (checks []*step.Check) {
	var sends []*step.Send
	labels := map[string][]string{}
	for _, r := range w.races {
		for _, side := range []int{r.first, r.second} {
			send, isSend := w.steps[side].Action.(*step.Send)
			if !isSend || len(send.Status) == 0 || r.first < w.begins {
				continue
			}
			if labels[titleOf(send)] == nil {
				sends = append(sends, send)
			}
			labels[titleOf(send)] = append(labels[titleOf(send)], property.Literal(send.Label))
		}
	}
	for _, send := range sends {
		own := "from attempts where label in (" + strings.Join(slices.Compact(labels[titleOf(send)]), ", ") + ")"
		never := fmt.Sprintf("select status %s and attempt = 1 and coalesce(status, 0) not in (%s) and "+
			"'race' in (select kind from fault)", own, listOf(send.Status, ", "))
		checks = append(checks, &step.Check{
			At: send.At, Title: titleOf(send), Never: text(never), Of: text("select * " + own),
		})
	}
	return checks
}

func titleOf(send *step.Send) string {
	return fmt.Sprintf("in a race, the first response to %s is %s", send.StoryText(), listOf(send.Status, " or "))
}

func listOf(statuses []int, separator string) string {
	return strings.Join(strings.Fields(strings.Trim(fmt.Sprint(statuses), "[]")), separator)
}
