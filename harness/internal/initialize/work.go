package initialize

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file tells a job's work from what the programs do anyway.

// isWork reports whether op is a change, but not merely the COMMIT of earlier ones.
func isWork(op *history.Operation) bool {
	onlyCommits := op.Has(history.CommitName) && len(op.Then) == 0 && !op.Observed
	return op.HasChanged() && !onlyCommits
}

// isOwn reports whether op comes after the job's predecessors.
func isOwn(job draft.Job, op *history.Operation) bool {
	return len(job.After) == 0 || max(op.Request.Sequence, op.Reply.Sequence) > job.Run.Marked(draft.PreparedMark).After
}

// changesOf returns the changes that the programs under test make in a job's run, apart from periodic ones.
func (s *session) changesOf(job draft.Job) []*history.Operation {
	isPeriodic := s.periodicIn(job)
	return job.Run.Where(func(op *history.Operation) bool {
		isOfService := op.Call != nil && op.Call.ByService
		isOfCommand := commandOf(job)(history.Worker{Program: job.Run.ProgramOf(op.Worker)})
		isOfWorker := isOwn(job, op) && !isOfService && !isOfCommand
		return isOfWorker && isWork(op) && !isPeriodic(op)
	}).Operations
}

// periodicIn returns a function that recognizes the writes and calls which also follow a restart without a job.
//
// The shape of an operation (its text without values) is not always enough. If one function charges both an order and
// an hourly rent, only a value such as the customer ID cus_P3k1 identifies the order's call.
func (s *session) periodicIn(job draft.Job) func(*history.Operation) bool {
	if !job.IsAdded() && s.idle.exits() { // running the program is the job
		return func(*history.Operation) bool { return false }
	}
	shapes, ofJob := s.idle.restart.Heartbeats(), map[string]bool{}
	for _, word := range history.WordsOf(inputOf(job)) {
		ofJob[word] = len(word) >= 3 && history.HasDigit(word) // shorter values match by chance
	}
	for _, op := range slices.Concat(s.idle.start.Operations, s.idle.restart.Operations) {
		if op.MayChange() && shapes[op.Shape()] {
			for _, word := range wordsIn(op) {
				delete(ofJob, word)
			}
		}
	}
	return func(op *history.Operation) bool {
		return shapes[op.Shape()] && !slices.ContainsFunc(wordsIn(op), func(word string) bool { return ofJob[word] })
	}
}

// inputOf returns a job's SQL, its command, and the paths and bodies of its requests.
func inputOf(job draft.Job) string {
	texts := []string{job.SQL[0], strings.ReplaceAll(job.Command, scenario.JobNumber, "1")}
	for _, op := range job.Run.Operations {
		if op.Sent != nil {
			texts = append(texts, op.Object, op.Sent.Body)
		}
	}
	return strings.Join(texts, " ")
}

func wordsIn(op *history.Operation) []string {
	if op.Call != nil {
		return history.WordsOf(strings.Join(append(op.CallWords(), op.Call.Key, op.Object), " "))
	}
	request, _ := op.Request.Content()
	return history.WordsOf(request)
}

// isProcessed reports whether the programs make some change more often with a job than without it.
func (s *session) isProcessed(job draft.Job) bool {
	withoutJob, isPeriodic, anyway := s.idle.start, s.periodicIn(job), map[string]int{}
	if len(job.After) > 0 { // the work of the start is done when this job arrives
		withoutJob = s.idle.restart
	}
	for _, op := range withoutJob.Operations {
		if isWork(op) && !isPeriodic(op) {
			anyway[op.Shape()]++
		}
	}
	return slices.ContainsFunc(s.changesOf(job), func(op *history.Operation) bool {
		anyway[op.Shape()]--
		return anyway[op.Shape()] < 0 || !job.IsAdded()
	})
}

// periodicChange returns a change that a timer makes without a job, or nil. It prefers a call, as a write may be only a
// heartbeat.
func (i idleRun) periodicChange() (write *history.Operation) {
	for _, op := range i.start.Operations {
		switch {
		case !isWork(op) || op.Request.Time <= 2*step.FirstQuiet:
		case op.HasChangedService():
			return op
		case write == nil:
			write = op
		}
	}
	return write
}

// describeWork summarizes a job's changes, such as "calls POST /v1/charges at Stripe, and changes orders".
func (s *session) describeWork(changes []*history.Operation) string {
	const mostNamed = 3
	var parts, objects []string
	for _, op := range changes {
		part := fmt.Sprintf("calls %s at %s", s.system.Label(op), op.Server)
		if op.To == scenario.MailName {
			part = "sends an email"
		}
		if op.Call != nil && !slices.Contains(parts, part) {
			parts = append(parts, part)
		} else if op.Call == nil && len(op.Writes) > 0 {
			objects = append(objects, op.Writes...)
		} else if op.Call == nil && !op.Transactional && op.Object != "" {
			objects = append(objects, history.WithoutIDs(s.system.Conceal(op.Object)))
		}
	}
	if objects = slices.Compact(slices.Sorted(slices.Values(objects))); len(objects) > mostNamed {
		parts = append(parts, fmt.Sprintf("changes %d tables or keys", len(objects)))
	} else if len(objects) > 0 {
		parts = append(parts, "changes "+strings.Join(objects, " and "))
	}
	return cmp.Or(strings.Join(parts, ", "), "saves its work")
}
