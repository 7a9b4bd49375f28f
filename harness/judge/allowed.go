package judge

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"lostreply/harness/history"
)

// Lab makes a run without a fault that only some verdicts need. It returns an empty history if that fails. It is asked
// for the same experiment many times, and from several goroutines.
type Lab func(Experiment) history.History

// Experiment describes a run without a fault. The zero value is the baseline.
type Experiment struct {
	// Refuse is a call that its service refuses for good. That shows what a job looks like that has failed.
	Refuse string
	// Jobs are the numbers of the jobs, if there are two. Each is done before the next comes. With Apart, the workers are
	// started again between them.
	Jobs  []int
	Apart bool
	// Withheld are requests that never arrive. If Order is given, the others arrive in that order.
	Withheld, Order []Request
	// Swap is the number of a request that arrives after the next one.
	Swap int
}

// Request is the nth request that a worker sends, from 1.
type Request struct {
	Worker string
	Nth    int
}

// String is the same for equal experiments.
func (e Experiment) String() string {
	return fmt.Sprint("refuse ", e.Refuse, " jobs ", e.Jobs, e.Apart, " without ", e.Withheld, " order ", e.Order, " swap ", e.Swap)
}

// maxOrders limits the orders of requests that are run for one race. Beyond it, the race has no verdict.
const maxOrders = 12

// Judge returns the verdict on a run: that of the allowed end which it is nearest to.
func (b *Baseline) Judge(run Run) Verdict {
	switch run.Test {
	case Alone, TwoJobs, Twins:
		return b.judgeTwoJobs(run)
	case NoJob:
		return b.compare(run, b.Start)
	}
	var nearest *Verdict
	doubt := ""
	for _, end := range b.allowedEnds(run) {
		allowed := end()
		if len(allowed.Workers) == 0 {
			doubt = "a run without a fault that it must be compared with has no result"
			continue
		}
		v := b.compare(run, allowed)
		if len(v.Findings)+len(v.Questions) == 0 {
			return v
		}
		// Findings are told against the first end, as that is the one which was meant.
		if nearest == nil || len(v.Findings) == 0 && (len(nearest.Findings) > 0 || len(v.Questions) < len(nearest.Questions)) {
			nearest = &v
		}
	}
	if nearest == nil || doubt != "" {
		return Verdict{Doubt: doubt}
	}
	return *nearest
}

// allowedEnds returns a function for each run whose end is allowed. Most verdicts need only the first.
func (b *Baseline) allowedEnds(run Run) (ends []func() history.History) {
	known := func(h history.History) { ends = append(ends, func() history.History { return h }) }
	add := func(e Experiment) { ends = append(ends, func() history.History { return b.lab(e) }) }
	requests := b.requestsOf(run.History)
	for _, withheld := range b.choices(requests) {
		switch {
		case run.Test != Race && len(withheld) == 0:
			known(b.Plain)
		case run.Test != Race:
			add(Experiment{Withheld: withheld})
		case len(requests) == 0:
			known(b.Two)
			add(Experiment{Jobs: []int{2, 1}})
			add(Experiment{Jobs: []int{1, 2}})
		default:
			if len(withheld) == 0 {
				known(b.Two)
			}
			all := orders(filter(requests, func(s sending) bool { return !slices.Contains(withheld, s.Request) }), nil)
			for _, order := range all[:min(len(all), maxOrders)] {
				add(Experiment{Jobs: []int{1, 2}, Withheld: withheld, Order: order})
			}
			if len(all) > maxOrders {
				known(history.History{})
			}
		}
	}
	switch run.Test {
	case Overlap:
		add(Experiment{Swap: run.Request})
	case KilledSender:
		known(b.Start)
	}
	return ends
}

// sending is a request of the job with all its copies.
type sending struct {
	Request
	copies history.Sending
}

// requestsOf returns the requests of the programs that add the job.
func (b *Baseline) requestsOf(h history.History) (all []sending) {
	isSender := func(id history.WorkerID) bool {
		return slices.ContainsFunc(h.Workers, func(w history.Worker) bool { return w.WorkerID == id && slices.Contains(b.Senders, w.Program) })
	}
	counts := map[string]int{}
	for _, copies := range h.Sendings(isSender) {
		first := copies[0]
		counts[first.Worker]++
		all = append(all, sending{Request{first.Worker, cmp.Or(first.Sending, counts[first.Worker])}, copies})
	}
	return all
}

func (s sending) status() int { return s.copies[len(s.copies)-1].Status }

// told returns what the client knows in the end. A 409 or a 429 for a later copy says nothing about the first: it is
// how a server says that it has this request already (RFC 9110, 15.5.10), or that it has not looked at the copy.
func (s sending) told() string {
	status := s.status()
	if s.copies.Outcome() == history.Unanswered && status >= http.StatusBadRequest && status < http.StatusInternalServerError &&
		status != http.StatusConflict && status != http.StatusTooManyRequests {
		return history.Refused
	}
	return s.copies.Outcome()
}

// choices returns each set of requests that may have no effects. A refused request has none, nor has one that its
// client never sent. Those without an answer have all or none: the first set has none of them, and the last has all.
func (b *Baseline) choices(requests []sending) (sets [][]Request) {
	usual := b.requestsOf(b.Plain)
	var none, unanswered []Request
	for i, s := range requests {
		told := s.told()
		if told == history.Acknowledged || s.Nth <= len(usual) && usual[s.Nth-1].told() == told && s.status() == usual[s.Nth-1].status() {
			continue
		}
		if told == history.Refused {
			none = append(none, s.Request)
		} else {
			unanswered = append(unanswered, s.Request)
		}
		isLast := !slices.ContainsFunc(requests[i+1:], func(later sending) bool { return later.Worker == s.Worker })
		for nth := s.Nth + 1; isLast && nth <= len(usual); nth++ {
			none = append(none, Request{s.Worker, nth})
		}
	}
	for done := len(unanswered); done >= 0; done-- {
		sets = append(sets, slices.Concat(none, unanswered[done:]))
	}
	return sets
}

// orders returns the orders in which requests may have counted, after those that are done. One that had its reply
// before another began comes first. So does a client's earlier request. The order of the replies is the first.
func orders(left []sending, done []Request) (all [][]Request) {
	if len(left) == 0 {
		return [][]Request{done}
	}
	end := func(s sending) int {
		last := s.copies[len(s.copies)-1]
		return max(last.Reply.Sequence, last.Request.Sequence)
	}
	next := filter(left, func(s sending) bool {
		return !slices.ContainsFunc(left, func(other sending) bool {
			return end(other) < s.copies[0].Request.Sequence || other.Worker == s.Worker && other.Nth < s.Nth
		})
	})
	slices.SortFunc(next, func(a, b sending) int { return cmp.Compare(end(a), end(b)) })
	// A request that only reads changes no end, so its place does not matter.
	if at := slices.IndexFunc(next, func(s sending) bool { return s.copies[0].Verb == http.MethodGet }); at == 0 {
		next = next[:1]
	}
	for _, s := range next {
		if len(all) <= maxOrders {
			rest := filter(left, func(other sending) bool { return other.Request != s.Request })
			all = append(all, orders(rest, append(slices.Clone(done), s.Request))...)
		}
	}
	return all
}

// compareReplies compares what the clients were told. If one was refused, a result that is too much is a result of its
// request.
func (c *comparison) compareReplies() {
	allowed := c.requestsOf(c.allowed)
	for _, s := range c.requestsOf(c.History) {
		at := slices.IndexFunc(allowed, func(other sending) bool { return other.Request == s.Request })
		switch first := s.copies[0]; {
		case at < 0 && s.told() == history.Refused: // it was withheld there
			for i, each := range c.found {
				if each.want == nil || !each.want.added && len(each.want.states) == 1 {
					c.found[i].Kind, c.found[i].Shape = Lost, Refused
					c.found[i].Text = fmt.Sprintf("the client is told %d, but %s", s.status(), each.Text)
				}
			}
			return
		case at >= 0 && c.Test == Race && s.told() == history.Acknowledged && allowed[at].told() == history.Refused &&
			first.Verb != http.MethodGet:
			c.add(entry{Difference: Difference{Kind: Twice, Subject: first.To, Text: fmt.Sprintf(
				"both clients succeed with %s; one after the other, one is told %d", first.Label(), allowed[at].status())}}, Result, 0)
		}
	}
}
