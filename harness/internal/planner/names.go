package planner

import "lostreply/harness/history"

// LabelOf returns an operation's method and path pattern, such as "GET /charges/{id}". --answer uses this form.
func LabelOf(op *history.Operation) string { return op.Verb + " " + history.PathPattern(op.Object) }
