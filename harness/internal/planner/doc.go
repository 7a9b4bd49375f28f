// Package planner has the fault table, the injection points of a run, and the order in which faults are tried. It
// turns a fault at a point into scenario steps. It runs nothing, and judges nothing.
//
// `try` and a search each hand it a [Workload], and select the operations that get faults: see the packages try/plan
// and search/plan.
//
//   - faults.go is the fault table. fault.go defines a row, actions.go its steps, and predicates.go its conditions.
//     requests.go, payments.go and subscriptions.go have those that concern clients, buyers and Stripe.
//   - point.go defines an injection point, and points.go derives one from an operation. changes.go, peers.go and
//     polls.go tell operations apart.
//   - rounds.go orders the table.
//   - script.go builds the steps.
package planner
