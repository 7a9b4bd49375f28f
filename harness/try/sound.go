package try

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
)

// This file rejects a baseline whose requests have failed, and shows what a program has said about its failure.

// checkRequests returns an error if a request of the baseline has failed, if none has succeeded, or if a webhook was
// acknowledged although its handler has failed. Each fault would be compared with that failure.
func (t *learner) checkRequests(baseline *observation, without idle) error {
	h := baseline.History
	sendings := slices.DeleteFunc(
		h.Sendings(func(history.WorkerID) bool { return true }),
		func(s history.Sending) bool {
			return s[0].Sending == 0
		},
	)
	isWorker := func(w history.Worker) bool { return !slices.Contains(t.job.Senders, w.Program) }
	fails := func(format string, arguments ...any) error {
		return project.NeedsInputf(
			"%s%s%s",
			fmt.Sprintf(format, arguments...),
			t.printed(h, isWorker),
			t.answerAdvice(h),
		)
	}
	succeeded := false
	for _, s := range sendings {
		switch last := s[len(s)-1]; {
		case s.Outcome() == history.Acknowledged:
			succeeded = true
		case last.Status == 0:
			return fails("the job's request %s gets no reply, although there was no fault.", last.Label())
		case last.Status >= http.StatusInternalServerError:
			return fails("the job's request %s gets %d, although there was no fault.", last.Label(), last.Status)
		}
	}
	if len(sendings) > 0 && !succeeded {
		first := sendings[0][len(sendings[0])-1]
		reply, _ := first.Reply.Content()
		_, body, _ := strings.Cut(strings.ReplaceAll(reply, "\r", ""), "\n\n")
		return fails(
			"no request of the job succeeds, although there was no fault: %s gets %s %s",
			first.Label(),
			first.StatusText(),
			history.Truncate(strings.Join(strings.Fields(body), " "), history.MaxErrorLine),
		)
	}
	if t.hasFailedJob(h) {
		return project.NeedsInputf(
			"the job's command fails, although there was no fault.%s%s",
			t.printed(
				h,
				func(w history.Worker) bool { return t.isJob(w) || len(w.ErrorLines()) > 0 },
			),
			t.answerAdvice(h),
		)
	}
	logsError := slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
		return isWorker(w) && slices.ContainsFunc(w.ErrorLines(), func(line string) bool { return !without.logs(line) })
	})
	changes := plan.ChangesOf(t.job.UnderTest(h), t.heartbeatsIn(h, without))
	requests := plan.RequestsOf(h)
	for _, r := range requests {
		if r.Sent.IsEvent && logsError && !slices.ContainsFunc(changes, func(each plan.Change) bool {
			cause, _ := plan.CauseOf(each.Operation, requests)
			return cause == r
		}) {
			return fails(
				"the webhook %s is acknowledged, but changes nothing, and your program logs an error.",
				r.Label(),
			)
		}
	}
	return nil
}

// checkPayments returns an error if the webhooks of the baseline don't get through, and notes what it can't show about payments.
func (t *learner) checkPayments(h history.History, heartbeats plan.Heartbeats) error {
	deliveries, purchase, failed := plan.Deliveries(h), plan.Purchase(h), undelivered(h)
	printed := func() string { return t.printed(h, func(w history.Worker) bool { return !t.isJob(w) }) }
	sendsItsOwn := h.Any(func(op *history.Operation) bool { return op.Sent != nil && op.Sent.IsEvent })
	switch {
	case len(failed) == 0:
	case failed[0].To == "":
		return project.NeedsInputf(
			"%s can't deliver its webhooks: none of your programs listens at the address of %s. Change the port in --webhook",
			failed[0].Worker,
			failed[0].Object,
		)
	case len(failed) == len(deliveries) && !sendsItsOwn:
		return project.NeedsInputf(
			"no webhook of %s succeeds, although there was no fault: %s gets %d.%s\nCheck the path in --webhook. "+
				"Each event is signed with the variable that begins with whsec_, in the environment or in .env. If your program has its secret "+
				"elsewhere, put it into any variable too",
			failed[0].Worker,
			failed[0].Label(),
			failed[0].Status,
			printed(),
		)
	}
	for _, op := range failed {
		if op.Status == 0 || op.Status >= http.StatusInternalServerError {
			return project.NeedsInputf("your program fails at each delivery of %s, although there was no fault.%s\n"+
				"If the event lacks a field, see docs/STRIPE.md", op.Webhook.Type, printed())
		}
		if line := fmt.Sprintf(
			"the webhook %s, which gets %d even without a fault",
			op.Webhook.Type,
			op.Status,
		); !slices.Contains(
			t.remarks.NotTested,
			line,
		) {
			t.remarks.NotTested = append(t.remarks.NotTested, line)
		}
	}
	if purchase != nil && !onlySavesCard(purchase) && !t.job.UnderTest(h).Any(func(op *history.Operation) bool {
		return op.ID > purchase.ID && plan.IsChange(op) && !heartbeats.Has(op)
	}) {
		return project.NeedsInputf(
			"the buyer pays, but your program changes nothing after that, although there was no fault.%s\n"+
				"If a webhook makes the order, give its address with --webhook. If your success page does, follow the redirects, as curl -L does",
			printed(),
		)
	}
	if purchase != nil && purchase.Observed && purchase.Call.Status == http.StatusSeeOther {
		t.remarks.NotTested = append(
			t.remarks.NotTested,
			"your success page (let the job open the session's url with curl -L)",
		)
	}
	for _, op := range h.Where(plan.IsServiceChange).Operations {
		switch isOffer := project.IsOffer(op); {
		case sendsItsOwn || !isOffer && !project.TakesMoney(op) && op.Call.Subscription == nil:
			continue
		case len(deliveries) == 0 && len(t.system.Loaded().Webhooks) == 0:
			t.remarks.NotTested = append(
				t.remarks.NotTested,
				op.Server+"'s webhooks (--webhook localhost:PORT/PATH says where your program gets them)",
			)
		case isOffer && !h.Any(func(other *history.Operation) bool {
			return other.To == op.To && other.Call != nil && other.Call.Does != ""
		}):
			t.remarks.NotTested = append(
				t.remarks.NotTested,
				"the buyer's payment (let the job open the payment page, or end with the reply that names it)",
			)
		}
		break
	}
	return nil
}

// onlySavesCard reports whether a buyer enters a card for later, as for a setup intent. Only Stripe need keep that.
func onlySavesCard(purchase *history.Operation) bool {
	var offer struct{ Amount *int }
	err := json.Unmarshal([]byte(purchase.Call.Reply), &offer)
	return err == nil && offer.Amount != nil && *offer.Amount == 0 && purchase.Call.Subscription == nil
}

// undelivered returns the attempts for the events that never get a 2xx.
func undelivered(h history.History) []*history.Operation {
	deliveries := plan.Deliveries(h)
	return slices.DeleteFunc(slices.Clone(deliveries), func(op *history.Operation) bool {
		return slices.ContainsFunc(deliveries, func(other *history.Operation) bool {
			return other.Webhook.ID == op.Webhook.ID && scenario.IsSuccess(other.Status)
		})
	})
}

// isJob reports whether a worker runs the command of the job.
func (t *learner) isJob(w history.Worker) bool {
	return t.options.Scenario == nil && slices.Contains(t.job.Senders, w.Program)
}

// hasFailedJob reports whether the command of the job has ended with an error. That counts only without a fault: a test
// may well fail if a reply is late.
func (t *learner) hasFailedJob(h history.History) bool {
	return slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return t.isJob(w) && w.Crashed() })
}

var digits = regexp.MustCompile(`\d+`)

// logs reports whether the programs log this error without a job too, apart from its numbers.
func (i idle) logs(line string) bool {
	return slices.ContainsFunc(slices.Concat(i.start.Workers, i.restart.Workers), func(w history.Worker) bool {
		return slices.ContainsFunc(w.ErrorLines(), func(other string) bool {
			return digits.ReplaceAllString(other, "") == digits.ReplaceAllString(line, "")
		})
	})
}

// answerAdvice names the flag for the last reply that a fake had to guess, with a new line before it; or nothing.
func (t *learner) answerAdvice(h history.History) string {
	for _, op := range slices.Backward(h.Operations) {
		if op.Call == nil || op.Story != "" || t.system.AnswerTo(op.Command) != "" || t.options.Scenario != nil {
			continue
		}
		if t.system.MakesUp(op) || op.Call.Kind == history.ReadCall && op.Access == history.Reads {
			return fmt.Sprintf(
				"\nIts last call went to a fake of %s. Does it need other fields in the reply? Give them:\n"+
					"  --answer '%s={\"…\": …}'",
				op.Server,
				t.system.Label(op),
			)
		}
	}
	return ""
}

// printed returns what the first start of some programs says about a failure, with a new line before it. It saves their
// whole output, and names the file.
func (t *learner) printed(h history.History, wanted func(history.Worker) bool) string {
	var shown, whole strings.Builder
	for _, w := range h.Workers {
		heading, lines := w.Telling()
		if w.Incarnation > 1 || len(lines) == 0 || !wanted(w) {
			continue
		}
		fmt.Fprintf(&shown, "\n%s\n  %s", heading, strings.Join(lines, "\n  "))
		fmt.Fprintf(&whole, "== %s\n%s\n", w.Worker, history.Colour.ReplaceAllString(strings.Join(w.Output, "\n"), ""))
	}
	if whole.Len() == 0 {
		return ""
	}
	place, err := savedAt(t.options.Folder, 0)
	file := filepath.Join(place.path, "output.txt")
	err = cmp.Or(
		err,
		os.MkdirAll(place.path, 0o700),
		os.WriteFile(file, []byte(t.system.Conceal(whole.String())), 0o600),
	)
	return shown.String() + "\nThe whole output: " + cmp.Or(errorText(err), file)
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
