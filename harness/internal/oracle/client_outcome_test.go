package oracle

import (
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

func TestClientOutcome(t *testing.T) {
	for _, c := range []struct {
		method   string
		statuses []int // of each attempt; 0 is a lost response
		want     string
	}{
		{"DELETE", []int{0, 404}, history.Unanswered},
		{"DELETE", []int{0, 401}, history.Refused},
		{"DELETE", []int{404}, history.Refused},
		{"POST", []int{0, 404}, history.Refused},
		{"POST", []int{0, 409}, history.Unanswered},
	} {
		request := &compare.Entity{}
		for _, status := range c.statuses {
			attempt := &history.Operation{Command: history.Command{Verb: c.method}, Status: status}
			request.Copies = append(request.Copies, attempt)
		}
		if got := compare.Learn(compare.Samples{}).ClientOutcome(request); got != c.want {
			t.Errorf("%s with the statuses %v is %s, want %s", c.method, c.statuses, got, c.want)
		}
	}
}

func TestARetriedDeleteThatGets404MustBeComplete(t *testing.T) {
	t.Parallel()
	const (
		lost, notFound = "request 0 DELETE /bookings/1;", "again 404 DELETE /bookings/1"
		release, repay = `POST hotel.release {"room": "A7"};`, `POST bank.repay {"amount": 4900};`
	)
	model := trial{
		baseline: "request 200 DELETE /bookings/1;" + release + repay,
		other:    "request 0 DELETE /bookings/1",
		late:     "request 404 DELETE /bookings/1",
	}.learn(t)
	for run, passes := range map[string]bool{
		lost + release + repay + notFound:            true,
		lost + release + repay + "later;" + notFound: true,
		lost + "again 500 DELETE /bookings/1":        true,
		lost + notFound:                              false,
		lost + release + notFound:                    false,
		lost + release + "later;" + notFound:         false,
	} {
		j := model.Judge(JudgedRun{History: historyOf(t, "2026-05-05", run)})
		if j.Passes != passes || !passes && len(j.Findings()) == 0 {
			t.Errorf("%s: passes = %v, want %v: %s", run, j.Passes, passes, verdict(j))
		}
	}
}

func TestARejectedDuplicateDoesNotShowThatARequestExpires(t *testing.T) {
	t.Parallel()
	run := historyOf(t, "2026-05-05", "request 0 POST /redeem;"+charge+"later; again 404 POST /redeem")
	for original, expires := range map[string]bool{"200": false, "404": true} {
		late := historyOf(t, "2026-01-01", "request "+original+" POST /redeem; again 404 POST /redeem")
		late.Operations[0].Names = []string{"worker"} // only the original is an event
		model := trial{baseline: "request 200 POST /redeem;" + charge + payment}.learn(t)
		j := model.With(func(CalibrationRun) history.History { return late }).Judge(JudgedRun{History: run})
		if j.HasExpiredRetry != expires {
			t.Errorf("the late original gets %s: the retry counts as expired: %t", original, j.HasExpiredRetry)
		}
	}
}
