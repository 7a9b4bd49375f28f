package timeline

import (
	"fmt"
	"testing"
	"time"

	"lostreply/harness/history"
)

func TestThrottle(t *testing.T) {
	for _, c := range []struct {
		name         string
		errorCode    string        // without one, the query finds nothing
		pause, reply time.Duration // before each request, and until its reply
		isSlowed     bool
	}{
		{"polls without a pause", "", 0, 0, true},
		{"polls with a pause", "", 10 * time.Millisecond, 0, false},
		{"polls that block", "", 0, time.Second, false},
		{"conflicts without a pause", "WriteConflict", 0, 0, true},
		{"conflicts with a pause", "WriteConflict", 10 * time.Millisecond, 0, false},
		{"conflicts that the server is slow to report", "WriteConflict", 0, 5 * time.Millisecond, true},
	} {
		var throttle Throttle
		op := &history.Operation{Kind: history.Query}
		op.Request.Text = "select 1"
		op.Reply.ErrorCode, op.Reply.Idle = c.errorCode, c.errorCode == ""
		for range 3 * freeQueries {
			op.Request.Time = op.Reply.Time + c.pause
			op.Reply.Time = op.Request.Time + c.reply
			throttle.Observe(op.At(history.Reply), false)
		}
		var delay time.Duration
		throttle.Hold(op, func() time.Duration { return op.Reply.Time }, func(length time.Duration) { delay = length })
		if (delay > 0) != c.isSlowed {
			t.Errorf("%s: the next query waits %s, want a wait: %t", c.name, delay, c.isSlowed)
		}
	}
}

// poller is a worker whose queries all have the same command, and find nothing.
type poller struct {
	Throttle
	now        time.Duration
	whileHeld  func() // is called once
	waits      int
	statements []string // of its loop
	sent       int
}

func (p *poller) operation(text string) *history.Operation {
	op := &history.Operation{Kind: history.Query}
	op.Request.Text, op.Request.Time, op.Reply.Time, op.Reply.Idle = text, p.now, p.now, true
	return op
}

func (p *poller) query(text string) {
	p.Hold(p.operation(text), func() time.Duration { return p.now }, func(delay time.Duration) {
		p.now, p.waits = p.now+delay, p.waits+1
		if during := p.whileHeld; during != nil {
			p.whileHeld = nil
			during()
		}
	})
	p.now += QueryTime
	p.Observe(p.operation(text).At(history.Reply), false)
}

// loop polls until some time has passed, and returns the number of queries.
func (p *poller) loop(length time.Duration) int {
	first := p.sent
	for end := p.now + length; p.now < end; p.sent++ {
		p.query(p.statements[p.sent%len(p.statements)])
	}
	return p.sent - first
}

func TestThrottleAfterAClockStep(t *testing.T) {
	const moment = 20 * time.Millisecond
	batch := func(p *poller) {
		p.waits = 0
		for i := range 5 * freeQueries {
			p.query(fmt.Sprint("select order ", i))
		}
		if p.waits > 1 { // only a reply shows that a query is new
			t.Errorf("%d queries of a batch have waited", p.waits)
		}
		p.loop(time.Minute)
	}
	for _, c := range []struct {
		name        string
		statements  int
		whileHeld   func(*poller)
		afterwards  func(*poller)
		least, most int // queries in the moment after the step
	}{
		{name: "one statement", statements: 1, least: 2, most: 20},
		{name: "a long loop goes round twice", statements: 40, least: 80, most: 100},
		{name: "another thread is answered first", statements: 1, least: 2, most: 20,
			whileHeld: func(p *poller) { p.Observe(p.operation("select 0").At(history.Reply), false) }},
		{name: "another thread does something new", statements: 1, least: freeQueries, most: 2 * freeQueries,
			whileHeld: func(p *poller) { p.Observe(p.operation(fmt.Sprint("select ", p.sent)).At(history.Reply), false) }},
		{name: "the same batch after each step", statements: 1, least: 2, most: 20, afterwards: batch},
	} {
		p := &poller{}
		for i := range c.statements {
			p.statements = append(p.statements, fmt.Sprint("select ", i))
		}
		p.loop(time.Minute)
		for step := range 3 {
			p.whileHeld = func() {
				if p.now += time.Hour; c.whileHeld != nil {
					c.whileHeld(p)
				}
			}
			p.loop(time.Hour)
			if got := p.loop(moment); got < c.least || got > c.most {
				t.Errorf("%s: step %d has %d queries, want %d to %d", c.name, step, got, c.least, c.most)
			}
			if c.afterwards != nil {
				c.afterwards(p)
			}
		}
	}
}
