package plan

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/planner"
)

// Typical applications.
var (
	poller      = sample{work: "select orders; update orders; call stripe.pay; begin; insert ledger; commit"}
	server      = sample{work: "POST /pay; select orders; call stripe.pay; update orders; respond"}
	locking     = sample{work: "POST /pay; setnx; update orders; respond"}
	twoRequests = sample{work: "POST /login; insert sessions; respond; POST /pay; update orders; respond"}
	outbox      = sample{work: "POST /orders; insert orders; respond; select orders; update orders"}
	consumer    = sample{work: "receive; insert ledger; ack"}
	earlySender = sample{sender: "begin; insert orders; push; commit", work: "update orders"}
	lateSender  = sample{sender: "begin; insert orders; commit; push", work: "update orders"}
	atMollie    = sample{work: "POST /buy; respond; purchase mollie.buy; webhook paid; update orders; respond"}
	checkout    = sample{work: "POST /buy; insert orders; respond; purchase; webhook paid; update orders; respond"}

	subscription = sample{
		work: "POST /buy; respond; subscribe; webhook created; respond; webhook paid; update users; respond",
	}
)

func TestWhereFaultsApply(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fault planner.FaultID
		job   sample
		want  string
	}{
		{"crash-after-call", poller, "stripe.pay"},
		{"crash-after-commit", poller, "update orders; commit"},
		{"deadlock", poller, "update orders; insert ledger"},
		{"lock-timeout", poller, ""},
		{"failed-read", poller, "select orders"},
		{"process-pause", poller, "update orders"},
		{"process-pause", server, ""},
		{"reply-after-lease", poller, "stripe.pay"},
		{"reply-after-lease", sample{work: "call stripe.pay; update orders"}, ""},
		{"race-after-claim-one-worker", poller, "update orders"},
		{"race-one-worker", server, ""},
		{"second-worker-at-write", server, ""},
		{"late-job-commit", poller, "*"},
		{"late-job-commit", server, ""},
		{"late-row-commit", outbox, "insert orders"},
		{"late-row-commit", server, ""},
		{"rate-limit", sample{work: "call smtp.send; call sms.send"}, "sms.send"},
		{"declined-call", sample{work: "call sms.send; call stripe.pay; call stripe.pay"}, "stripe.pay"},
		{"concurrent-request", server, "stripe.pay; update orders"},
		{"concurrent-request", poller, ""},
		{"duplicate-request", twoRequests, "w#2"},
		{"overlapping-request", twoRequests, "insert sessions"},
		{"disconnect-before-commit", outbox, "insert orders"},
		{"crash-after-response", outbox, "update orders"},
		{"crash-after-response", poller, ""},
		{"expired-lock", locking, "redis.set; update orders"},
		{"expired-lock", sample{work: "POST /pay; lock orders; call stripe.pay; respond"}, "stripe.pay"},
		{"expired-lock", server, "stripe.pay; update orders"},
		{"expired-lock", poller, ""},
		{"commit-after-delivery", sample{work: "begin; insert orders; push; commit"}, "commit"},
		{"commit-after-delivery", sample{work: "begin; insert orders; commit; push"}, ""},
		{"late-sender-commit", earlySender, "commit"},
		{"late-sender-commit", sample{sender: "push; insert orders", work: "update orders"}, "insert orders"},
		{"commit-after-delivery", sample{work: "push; insert orders"}, "insert orders"},
		{"commit-after-delivery", sample{work: "push; begin; insert orders; commit"}, "commit"},
		{"commit-after-delivery", consumer, ""},
		{"sender-crash", lateSender, "redis.rpush"},
		{"redelivery", consumer, "ack orders"},
		{"rebalance", consumer, "insert ledger"},
		{"concurrent-redelivery", consumer, "insert ledger"},
		{"rebalance", poller, ""},
		{"concurrent-webhook", checkout, "update orders"},
		{"buyer-never-returns", checkout, "stripe.buy"},
		{"buyer-never-returns", atMollie, "mollie.buy"},
		{"second-card", checkout, "stripe.buy"},
		{"second-card", atMollie, ""},
		{"duplicate-webhooks", server, ""},
		{"reversed-webhooks", checkout, ""},
		{"reversed-webhooks", subscription, "*"},
		{
			"webhooks-before-reply",
			sample{work: "call sms.send; call stripe.pay; webhook paid; respond"},
			"stripe.pay",
		},
		{"subscription-cancelled", checkout, ""},
		{"subscription-billed", subscription, ""},
	} {
		t.Run(string(c.fault), func(t *testing.T) {
			if !slices.ContainsFunc(planner.Faults, func(f planner.Fault) bool { return f.FaultID == c.fault }) {
				t.Fatal("no such fault")
			}
			var got []string
			for _, p := range placed(c.job.plan(), c.fault) {
				got = append(got, eventAt(p.Point))
			}
			expectList(t, got, c.want)
		})
	}
}

func TestStepsOfFaults(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fault planner.FaultID
		job   sample
		want  string
	}{
		{"crash-after-call", poller, "sql; start w; breakpoint stripe.pay reply; kill w; advance 15m0s; start w"},
		{"crash-after-commit", poller, "sql; start w; breakpoint update orders reply; kill w; start w"},
		{"crash-after-commit", server, "start w; start job; breakpoint update orders reply; kill w"},
		{"reset-after-call", poller, "sql; start w; breakpoint stripe.pay reply; sever"},
		{"call-timeout", poller, "sql; start w; breakpoint stripe.pay reply; blackhole"},
		{"transient-error", poller, "sql; start w; breakpoint stripe.pay request; fail 503"},
		{"gateway-timeout", poller, "sql; start w; breakpoint stripe.pay reply; fail 504"},
		{"deadlock", poller, "sql; start w; breakpoint update orders request; fail 40P01"},
		{"service-outage", poller, "sql; start w; breakpoint stripe.pay reply; outage; sever"},
		{
			"service-outage+next-job",
			poller,
			"sql; start w; breakpoint stripe.pay reply; outage; sever; settle; mark; sql",
		},
		{
			"process-pause",
			poller,
			"sql; start w; breakpoint update orders reply; stop; start w-2; takeover; continue",
		},
		{"second-worker-at-call", poller, "sql; start w; breakpoint stripe.pay request; start w-2; rival; release"},
		{"race-two-workers", poller, "sql; sql; start w; breakpoint update orders request; start w-2; rival; release"},
		{"race-two-workers", server, "start w; start job; breakpoint stripe.pay request; start job-2; release"},
		{"race-one-worker", poller, "sql; start w; breakpoint update orders request; sql; release"},
		{"permanent-error", poller, "reject cus_1; sql; start w; settle; mark; sql"},
		{"late-job-commit", poller, "sql; sql; start w; sql"},
		{"late-row-commit", outbox, "start w; sql; sql; start job; start job-2; advance 27.5s; sql"},
		{
			"reset-before-commit",
			sample{idle: "update orders?", work: "update orders"},
			"sql; start w; breakpoint update orders request set; sever",
		},
		{
			"reset-after-commit",
			sample{idle: "update orders?", work: "update orders"},
			"sql; start w; breakpoint update orders reply; sever",
		},
		{
			"reset-after-call",
			sample{work: "update orders; sleep; call sms.send"},
			"sql; start w; advance 1h0m0s; breakpoint sms.send reply; sever",
		},
		{"concurrent-request", server, "start w; start job; breakpoint stripe.pay request; resend; release"},
		{
			"disconnect-before-commit",
			server,
			"start w; start job; breakpoint update orders request; kill job; release",
		},
		{
			"overlapping-request",
			twoRequests,
			"start w; start job; breakpoint insert sessions request; send; release",
		},
		{
			"expired-lock",
			locking,
			"start w; start job; breakpoint update orders request; resend; advance 1m1s; resend; release",
		},
		{"late-sender-commit", earlySender, "start job; breakpoint commit request; start w; release"},
		{"sender-crash", lateSender, "start job; breakpoint redis.rpush request; kill job; start w"},
		{"redelivery", consumer, "sql; start w; breakpoint ack orders reply; broker; release"},
		{"duplicate-webhooks", checkout, "start w; start job; webhooks repeat"},
		{"late-webhooks", checkout, "webhooks withhold; start w; start job; advance 1h0m0s; webhooks send"},
		{"expired-checkout", checkout, "decline; start w; start job; advance 24h0m0s"},
		{
			"late-checkout",
			checkout,
			"start w; start job; breakpoint stripe.buy request; advance 6h0m0s; release",
		},
		{
			"subscription-replaced",
			subscription,
			"start w; start job; stripe cancel; advance 48h0m0s; start job-again; mark; stripe end-period",
		},
	} {
		t.Run(string(c.fault), func(t *testing.T) {
			expectList(t, stepsOfFault(t, c.job.plan(), c.fault, planner.RunOptions{}), c.want)
		})
	}
}

func TestRunOptions(t *testing.T) {
	t.Parallel()
	expectList(t, stepsOfFault(t, poller.plan(), "crash-after-call", planner.RunOptions{Prompt: true}),
		"sql; start w; breakpoint stripe.pay reply; kill w; start w")
	expectList(t, stepsOfFault(t, poller.plan(), "race-two-workers", planner.RunOptions{Paused: true}),
		"sql; start w; breakpoint update orders request; stop; sql; start w-2; continue; release")
}

func TestFaultIDsAreUnique(t *testing.T) {
	t.Parallel()
	seen := map[planner.FaultID]bool{"": true}
	for _, f := range slices.Concat(planner.Faults, []planner.Fault{OneJob.Fault, TwoJobs.Fault, Twins.Fault}) {
		if seen[f.FaultID] {
			t.Errorf("%s: the ID %q is empty or already used", f.Description, f.FaultID)
		}
		seen[f.FaultID] = true
	}
}

// Saved tests and recordings contain these keys.
func TestKeysDoNotDependOnDisplayText(t *testing.T) {
	t.Parallel()
	pl := sample{work: "POST /pay; insert items; insert items; call sms.send; call push.send; respond"}.plan()
	for id, want := range map[planner.FaultID]string{
		"deadlock":          "deadlock w insert items; deadlock w insert items#2",
		"rate-limit":        "rate-limit w POST /send@sms; rate-limit w POST /send@push",
		"duplicate-request": "duplicate-request w POST /pay#1",
	} {
		var got []string
		for _, p := range placed(pl, id) {
			p.Name, p.Description = "renamed", "reworded"
			got = append(got, strings.TrimSpace(p.Key()))
		}
		expectList(t, got, want)
	}
}

func TestEachRowOfTryHasSteps(t *testing.T) {
	t.Parallel()
	unused := maps.Clone(policies)
	for _, f := range planner.Faults {
		isPlannedApart := f.At&(planner.AtInterleaving|planner.AtOther) != 0
		if f.IsOfTry() && !isPlannedApart && f.HasActions() == (policies[f.FaultID].inject != nil) {
			t.Errorf("%s needs either actions in the table, or inject in its policy", f.FaultID)
		}
		delete(unused, f.FaultID)
	}
	for id := range unused {
		t.Errorf("the policy %s has no row", id)
	}
}
