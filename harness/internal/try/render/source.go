package render

import (
	"slices"
	"strings"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/source"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/verdict"
)

// Locate finds the source lines that sent the wanted operations of a run. It may have to repeat the run. If minified
// code prevented that, minified names the file.
type Locate func(o verdict.Outcome, wanted []*history.Operation) (_ source.Lines, minified string)

func noLines(verdict.Outcome, []*history.Operation) (source.Lines, string) { return nil, "" }

// deferLines gives each finding and question of p a function that adds its source locations to p. That may cost a run,
// which is wasted if the finding is later merged into another job's.
func (r *renderer) deferLines(p Part, v verdict.Verdict, locate Locate) {
	locating := *r
	locating.locate = locate
	for i, each := range v.Findings() {
		f := &p.Report.Findings[i]
		f.addLines = func() {
			full := locating.finding(each, f.File)
			f.Story, f.Where, f.Advice, p.Details[i].Drawn.Run = full.Story, full.Where, full.Advice, full.drawn.Run
		}
	}
	for i, each := range v.Questions() {
		q := &p.Report.Questions[i]
		q.addLines = func() {
			*q = locating.question(each)
			p.Page.Questions[i].Run = q.run
		}
	}
}

// addLines adds source locations to the findings and questions in parts that the merged report shows.
func (o Output) addLines(parts []Part) {
	if o.Shards == 0 { // otherwise that depends on the other shards
		shown, _ := merge(parts)
		parts = []Part{{Report: shown}}
	}
	var locating sync.WaitGroup
	start := func(add func()) {
		if add != nil {
			locating.Go(add)
		}
	}
	for _, p := range parts {
		for _, f := range p.Report.Findings {
			start(f.addLines)
		}
		for _, q := range p.Report.Questions {
			start(q.addLines)
		}
	}
	locating.Wait()
}

// Where contains the source locations of a finding or a question.
type Where struct {
	// Location is the source line to look at first. It is zero if unknown.
	Location history.Location `json:"location,omitzero"`
	// StoryLocations contains one location, or nil, per line of the story. It is empty if no location is known.
	StoryLocations []*history.Location `json:"story_locations,omitempty"`
}

// located is the printed timeline of a run, with the source location of each line and a source excerpt.
type located struct {
	Where
	story   []string
	excerpt report.Excerpt
}

// locatedStory renders a run's timeline with source locations. suspects contains the IDs of the operations most likely
// to contain the bug, best candidate first.
func (r *renderer) locatedStory(o *outcome, anomalies []oracle.Anomaly, suspects []int) (result located) {
	lines, effects := r.storyOf(o, anomalies), r.relevantEffects(o, anomalies)
	senders := make([][]*history.Operation, len(lines))
	for i, line := range lines {
		senders[i] = story.SendersOf(line, o.History, effects)
	}
	isSuspect := func(op *history.Operation) bool { return slices.Contains(suspects, op.ID) }
	suspected := o.History.Where(isSuspect).Operations
	known, minified := r.locate(o.Outcome, append(slices.Concat(senders...), suspected...))
	hidden := func(s *history.Source) history.Location {
		return history.Location{File: r.System.Conceal(s.File), Line: s.Line}
	}
	for i := range lines {
		if found := known.Of(senders[i]...); found != nil {
			lines[i].Location = hidden(found)
		}
		if lines[i].Worker == plan.JobProgram && o.Pair != "" { // with two jobs, label each client by its job
			lines[i].Worker = r.Job.Named().As
		}
	}
	result.story, result.StoryLocations = story.Located(lines)
	for i, line := range result.story { // a program's error message may be long
		result.story[i] = story.Cut(line, Width-len(gap))
	}
	if len(known) == 0 && minified != "" {
		note := "(no lines of your code: " + r.System.Conceal(minified) + " is minified. Build it with source maps)"
		result.story = append(result.story, note)
	}
	if main := mainSource(known, suspects); main != nil {
		result.Location = hidden(main)
		result.excerpt = report.ExcerptOf(result.Location, main.First, r.System.Conceal(main.Text))
	}
	return result
}

// mainSource returns the first known source location among suspects, the IDs of the operations most likely to contain
// the bug. It returns nil if none is known.
func mainSource(known source.Lines, suspects []int) *history.Source {
	for _, id := range suspects {
		if known[id] != nil {
			return known[id]
		}
	}
	return nil
}

// suspectsOf returns the IDs of the operations in the run's diagnosis. Without a diagnosis, it returns the calls or
// writes that caused the anomaly, latest first, followed by the target of the fault.
func (r *renderer) suspectsOf(o *outcome, anomaly oracle.Anomaly) (ids []int) {
	if len(o.Diagnosis.Operations) > 0 {
		for _, id := range o.Diagnosis.Operations {
			for _, op := range story.StatementsOf(story.OperationWithID(id, o.History), o.History) {
				ids = append(ids, op.ID)
			}
		}
		return ids
	}
	h := o.History
	hasFailed := func(op *history.Operation) bool { return !op.Call.Accepted }
	culprits := slices.DeleteFunc(h.Calls(anomaly.Subject), hasFailed)
	subject, _, _ := strings.Cut(anomaly.Subject, "[")
	for _, e := range r.relevantEffects(o, []oracle.Anomaly{anomaly}) {
		if oracle.GroupOf(e) == subject {
			culprits = append(culprits, story.WritersOf(e, h)...)
		}
	}
	slices.Reverse(culprits)
	for _, op := range h.Operations {
		if op.ID == o.Held || o.Held == 0 && op.Fault != "" {
			culprits = append(culprits, story.StatementsOf(op, h)...)
		}
	}
	for _, op := range culprits {
		ids = append(ids, op.ID)
	}
	return ids
}
