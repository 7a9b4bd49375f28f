package generated

import (
	"fmt"
	"slices"
	"strings"
)

// surrounding is a harmless addition to a program or to its workload, which must not change the verdict. Unlike a
// habit, it can be switched off, so that a seed can be scored with and without it. The code in package shop enables it
// with surrounding("NAME").
type surrounding struct {
	name string
	// designs restricts where it applies; empty means everywhere. uses names a habit whose schema it needs, if any.
	designs []string
	uses    string
	// cures names a bug that violates no property with this surrounding. A seed with that bug never gets it.
	cures string
	data  []datum
}

// queueing lists the designs whose jobs run in a worker. The others do them in requests, which are concurrent anyway,
// and must end before the client gives up.
var queueing = list("worker", "outbox")

var surroundings = []surrounding{
	{name: "retries"},
	{name: "backlog"},
	{name: "poller"},
	{name: "long-job", designs: queueing, uses: "heartbeat"},
	{name: "migrations", data: []datum{ofOrder("remark text")}},
	// When the lease of a call that hangs has expired, another thread finishes the job.
	{name: "concurrency", designs: queueing, cures: "no-timeout"},
	{name: "more-retries"},
	{name: "full-pool"},
	{name: "slow-polls"},
	{name: "morning"},
	{name: "ready", designs: queueing},
}

// Selection says which surroundings a program gets, of those that fit it.
type Selection string

// The selections.
const (
	None  Selection = "none"
	Drawn Selection = "drawn"
	All   Selection = "all"
)

// Surround returns the same program with the selected surroundings. Call it before [Program.Correct], so that the
// correct program gets the same ones as the broken one.
func (p Program) Surround(selection Selection) Program {
	p.Surroundings = nil
	for _, s := range surroundings {
		isSelected := selection == All || selection == Drawn && roll(p.Seed, "surrounding "+s.name)%surroundingOdds == 0
		if isSelected && fits(s.designs, p.Design) && (s.cures == "" || s.cures != p.Bug) {
			p.Surroundings = append(p.Surroundings, s.name)
		}
	}
	p.Words = p.spellings()
	return p
}

func (p Program) isSurroundedBy(name string) bool { return slices.Contains(p.Surroundings, name) }

// backlog has the numbers of the orders that come before a scenario's own, which are 1 and 2.
var backlog = []int{3, 4}

// surroundSteps adds the steps of the surroundings to those of a scenario, after its programs have started. A worker
// only polls when time passes, so the orders queue up.
func (p Program) surroundSteps(steps []string) []string {
	var added []string
	if p.isSurroundedBy("poller") {
		added = append(added, "start: {program: monitor}")
	}
	if p.isSurroundedBy("backlog") {
		for _, n := range backlog {
			added = append(added, fmt.Sprintf("submit: {job: order, n: %d}", n))
			if p.Design == "pay-cancel" { // its order only reserves
				added = append(added, fmt.Sprintf("send: {to: web, post: /pay, form: {ref: order-%d}}", n))
			}
		}
	}
	work := slices.IndexFunc(steps, func(step string) bool { return !strings.HasPrefix(step, "start:") })
	return slices.Concat(steps[:work], added, steps[work:])
}
