package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// Question is a difference from the baseline that only the user can classify as a bug or as harmless, such as an extra
// row in a log table.
type Question struct {
	// Name is the name that the question would have as a finding. A number is appended to keep it unique within the
	// job.
	Name  string
	Cause Cause
	// Subjects lists the differences that the answer will cover, one per answer key. Run contains all of them.
	Subjects []oracle.Anomaly
	Run      Outcome
	// Faults is the number of injected faults that raise the question.
	Faults int
}

// Asks reports whether the answer to the question covers a difference.
func (q Question) Asks(d oracle.Anomaly) bool {
	return slices.ContainsFunc(q.Subjects, func(s oracle.Anomaly) bool { return questionKey(s) == questionKey(d) })
}

// Stake returns the highest severity that any of the question's differences would have as a bug.
func (q Question) Stake() classify.Severity {
	worst := classify.Unknown
	for _, s := range q.Subjects {
		worst = min(worst, cmp.Or(s.Stake, classify.External))
	}
	return worst
}

// NeedsTime reports whether the question can be resolved only by a longer run, not by an answer.
func (q Question) NeedsTime() bool { return needsTime(q.Subjects[0]) }

func needsTime(h oracle.Anomaly) bool { return h.Topic == oracle.AboutTime }

// questionKey returns a key that is equal for differences that share one question.
func questionKey(h oracle.Anomaly) string { return fmt.Sprint(h.AnswerKey(), needsTime(h)) }

// questionsOf returns the questions that the runs raise, the most severe first. A run with a finding raises none,
// because its other differences may be consequences. The finding lists them instead.
func (d *decider) questionsOf(all []Outcome) (asked []Question) {
	all = items.Filter(all, func(o Outcome) bool { return o.Inconclusive == "" && len(o.Findings()) == 0 })
	slices.SortStableFunc(all, func(a, b Outcome) int { return a.Fault.Order - b.Fault.Order })
	asked = groupQuestions(all)
	uses := map[string]int{}
	for i := range asked {
		q, first := &asked[i], asked[i].Subjects[0]
		blame := func() Attribution { return d.attribute(q.Run, []oracle.Anomaly{first})[0] }
		q.Run.Attribution, _ = cached(d, fmt.Sprint("cause of ", q.Run.Key, questionKey(first)), blame)
		q.Cause, q.Name = q.Run.Cause, d.nameOf(q.Run.Cause, first)
		if uses[q.Name]++; uses[q.Name] > 1 {
			q.Name = fmt.Sprint(q.Name, "-", uses[q.Name])
		}
	}
	slices.SortStableFunc(asked, func(a, b Question) int { return cmp.Compare(a.Stake(), b.Stake()) })
	return asked
}

// splitQuestions removes from the findings each question that is no consequence of theirs: another program causes it,
// and only after another fault. It returns runs that have only those questions.
func (d *decider) splitQuestions(found []Finding) (runs []Outcome) {
	for _, f := range found {
		for i, o := range f.Runs {
			isSeparate := func(h oracle.Anomaly) bool {
				isInExample := slices.ContainsFunc(f.Run.Anomalies, func(own oracle.Anomaly) bool {
					return own.Class == h.Class
				})
				isOpen := h.Rule == "" && h.IsQuestion() && !h.IsConsequence
				return isOpen && !isInExample && f.Run.Cause.IsInOtherProgram(Cause{Program: writerOf(o.History, h)})
			}
			f.Runs[i].Anomalies = items.Without(o.Anomalies, isSeparate)
			o.Anomalies = items.Filter(o.Anomalies, isSeparate)
			runs = append(runs, o)
		}
	}
	return runs
}

// writerOf returns the program that made the last call or write that an anomaly is about, or "".
func writerOf(h history.History, anomaly oracle.Anomaly) string {
	for _, op := range slices.Backward(h.Operations) {
		at := slices.IndexFunc(h.Workers, func(w history.Worker) bool { return w.WorkerID == op.WorkerID })
		if at >= 0 && !op.Reply.Idle && (op.Has(anomaly.Subject) || slices.Contains(op.Writes, anomaly.Table)) {
			return h.Workers[at].Program
		}
	}
	return ""
}

// groupQuestions merges related differences into questions, each with the first run that raises it. It leaves Name and
// Cause empty.
func groupQuestions(all []Outcome) (asked []Question) {
	runsWith := map[string][]int{}
	for i, o := range all {
		for _, h := range o.Questions() {
			runsWith[questionKey(h)] = slices.Compact(append(runsWith[questionKey(h)], i))
		}
	}
	isAsked := map[string]bool{}
	for _, o := range all {
		open := o.Questions()
		// put unfinished work first, so that the rest merges into its question
		if at := slices.IndexFunc(open, needsTime); at > 0 {
			open[0], open[at] = open[at], open[0]
		}
		for _, h := range open {
			if isAsked[questionKey(h)] {
				continue
			}
			runs := runsWith[questionKey(h)]
			at := slices.IndexFunc(asked, func(q Question) bool {
				first := q.Subjects[0]
				comeTogether := slices.Equal(runs, runsWith[questionKey(first)])
				if q.NeedsTime() {
					isUnfinished := func(run int) bool { return slices.ContainsFunc(all[run].Questions(), needsTime) }
					return q.Run.Key == o.Key && len(items.Without(runs, isUnfinished)) == 0
				}
				return comeTogether && mayShareQuestion(first, h)
			})
			if at < 0 {
				at, asked = len(asked), append(asked, Question{Run: o, Faults: countFaults(all, runs)})
			}
			asked[at].Subjects, isAsked[questionKey(h)] = append(asked[at].Subjects, h), true
		}
	}
	return asked
}

func countFaults(all []Outcome, runs []int) (count int) {
	for _, run := range runs {
		if all[run].Counts() {
			count++
		}
	}
	return count
}

// mayShareQuestion reports whether two differences that always occur together can be covered by one question.
//
// The rows that a duplicate sign-up adds to users, teams and members can, and so can the columns locked_by and
// locked_at of one table. But a retry may change both an attempt counter and a balance, so each numeric difference gets
// its own question, as does each call.
func mayShareQuestion(a, b oracle.Anomaly) bool {
	isStored := func(h oracle.Anomaly) bool { return h.Call == nil && h.Table != "" }
	if a.Topic != b.Topic || !isStored(a) || !isStored(b) {
		return false
	}
	if a.Class.Direction != b.Class.Direction {
		return false
	}
	if a.Field == compare.Whole || b.Field == compare.Whole {
		return a.Field == b.Field
	}
	return a.Subject == b.Subject && a.Class.Direction != compare.Higher && a.Class.Direction != compare.Lower
}

// isCoveredBy reports whether a finding already contains all differences of the question. Such a question is postponed
// until the finding is fixed: "yes" would add nothing, and "no" could suppress the finding.
func (q Question) isCoveredBy(f Finding) bool {
	isFound := map[string]bool{}
	for _, o := range f.Runs {
		for _, h := range o.Caused {
			isFound[h.AnswerKey()] = true
		}
	}
	isNew := func(asked oracle.Anomaly) bool { return !isFound[asked.AnswerKey()] }
	return !q.NeedsTime() && !slices.ContainsFunc(q.Subjects, isNew)
}
