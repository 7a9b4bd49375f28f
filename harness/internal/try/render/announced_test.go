package render

import (
	"testing"

	"lostreply/harness/internal/try/verdict"
)

func TestAnAnnouncedFindingIsTracedToTheReport(t *testing.T) {
	t.Parallel()
	finding := func(summary, fault, subject string) Finding {
		return Finding{Name: subject, Headline: "LOST", Summary: summary, sightings: []sighting{{"", fault, subject}}}
	}
	part := func(f Finding, route, mistake string) Part {
		detail := findingDetail{Cause: verdict.Cause{Route: route, Mistake: mistake}, Subjects: []string{f.Name}}
		return Part{Report: Report{Findings: []Finding{f}}, Details: []findingDetail{detail}}
	}
	row, mail := finding("no row", "crash", "orders"), finding("no mail", "crash", "smtp")
	same, included := finding("1 mail", "reset", "smtp"), finding("2 mails", "pause", "smtp")
	r, _ := merge([]Part{
		part(row, "a", "dual-write"),
		part(mail, "b", "early-ack"), part(same, "b", "early-ack"), part(included, "b", ""),
	})
	for want, early := range map[string]Finding{
		``: mail,
		`"1 mail" is now part of LOST: no mail [smtp]`:                 same,
		`"2 mails" is now part of LOST: no mail [smtp]`:                included,
		`"x" is now part of LOST: no mail [smtp]`:                      finding("x", "crash", "smtp"),
		`"y" is now part of LOST: no mail [smtp]`:                      finding("y", "reset", "users"),
		`"z" is not among the findings: no later run has confirmed it`: finding("z", "outage", "smtp"),
	} {
		if got := r.FollowUp(early); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
