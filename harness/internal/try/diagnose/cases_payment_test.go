package diagnose_test

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

// paymentCases covers the diagnoses about payments and subscriptions.
var paymentCases = []testCase{
	{
		mistake: "unchecked-payment",
		unless:  "the buyer's first card is accepted",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Wrong)
			f.run.RunKind = either(positive, oracle.SecondCard, oracle.OneJob)
			f.baseline(0, buyerPays, markPaid)
			f.serve(f.webhook("payment_failed"), markFailed)
			f.do(buyerPays)
		},
	},
	{
		mistake: "unchecked-payment",
		unless:  "the card is accepted",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Unpaid, inRows(oracle.Wrong, "ledger"))
			f.run.RunKind = oracle.Decline
			f.baseline(0, book(1), charge(""))
			f.do(book(1), either(positive, declinedCharge, charge("")))
		},
	},
	{
		mistake: "unchecked-payment",
		unless:  "the result may be valid, and the call may be no charge",
		build: func(f *fixture, positive bool) {
			f.anomaly = shaped(oracle.Unpaid, inRows(oracle.Wrong, "ledger"))
			f.anomaly.Topic = either(positive, 0, oracle.AboutUnpaid)
			f.run.RunKind = oracle.Decline
			f.baseline(0, charge(""), book(1))
			f.do(declinedCharge, book(1))
		},
	},
	{
		mistake: "unchecked-payment",
		unless:  "the buyer leaves without paying",
		build: func(f *fixture, positive bool) {
			f.anomaly = inRows(oracle.Lost, "ledger")
			f.run.RunKind = oracle.BuyerLeaves
			f.baseline(1, buyerPays, book(1))
			f.Inject("sever", f.do(buyerPays)).Call.Accepted = positive
		},
	},
	{
		mistake: "unchecked-subscription",
		unless:  "the run is not about a subscription",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Wrong)
			f.run.RunKind = either(positive, oracle.Ended, oracle.OneJob)
			f.serve(f.webhook("customer.subscription.deleted"))
		},
	},
	{
		mistake: "unchecked-subscription",
		unless:  "the run is not about a subscription",
		build: func(f *fixture, positive bool) {
			f.anomaly = inStatus(oracle.Wrong)
			f.run.RunKind = either(positive, oracle.Recovered, oracle.OneJob)
			f.serve(f.webhook("invoice.payment_failed"), markFailed)
			f.serve(f.webhook("invoice.paid"))
		},
	},
	{
		mistake: "orphaned-subscription",
		unless:  "the run is not about a renewal",
		build: func(f *fixture, positive bool) {
			f.anomaly = inCall(oracle.Twice, payCall)
			f.run.RunKind = either(positive, oracle.Billed, oracle.OneJob)
			f.do(subscribe, subscribe, renewal, renewal)
		},
	},
}

var (
	buyerPays      = charge("").with(func(op *history.Operation) { op.Call.ByBuyer = true })
	renewal        = charge("").with(func(op *history.Operation) { op.Call.ByService = true })
	declinedCharge = failedCharge(402).with(func(op *history.Operation) { op.Call.Declined = true })
	subscribe      = call("stripe.subscribe", "").with(func(op *history.Operation) {
		op.Call.Subscription = &history.Subscription{}
	})
)
