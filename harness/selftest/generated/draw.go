// Package generated measures the accuracy of searches on randomly generated programs whose right verdict is known. It
// writes each program's true properties as searching scenarios, runs them, and scores the result. See README.md.
//
//   - draw.go: generates a [Program] from a seed, using design_*.go, habits.go and bugs.go
//   - surroundings.go: adds to a program what must not change its verdict
//   - data.go, project.go, templates: the program's schema, system.yaml and scenarios
//   - score.go, summary.go: pure functions that compute and total the scores
//   - scorer.go, run.go: manage the binaries and results, and run lostreply
//
// All programs are configurations of one application, in the directory shop.
package generated

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/items"
)

// Program is the configuration of one generated program. The shop binary reads it as JSON.
type Program struct {
	Seed int
	// Design is the application's architecture, such as "worker". Way is a correct implementation of it, such as
	// "lease".
	Design, Way string
	Provider    Provider `json:",omitempty"`
	// Habits lists harmless behaviors that could cause false positives, such as "heartbeat".
	Habits []string
	// Surroundings lists harmless additions that could hide a bug, such as "retries": see [Program.Surround].
	Surroundings []string `json:",omitempty"`
	// Bulk adds unrelated requests and writes to the job: sessions, a cache and page-view tracking.
	Bulk bool
	// Meaningless replaces the names of tables, columns and keys with random letters.
	Meaningless bool
	// Bug names the injected bug, and is empty for a correct program.
	Bug string
	// Words maps identifiers and statuses in the shop's code to their replacements in this program.
	Words map[string]string
}

// Provider is the payment provider that a program calls.
type Provider string

// The providers. Only the checkout design supports Mollie.
const (
	Stripe Provider = ""
	Mollie Provider = "mollie"
)

// design is a kind of application.
type design struct {
	name string
	ways []way
	// data and sql define the design's schema, in addition to the orders table.
	data []datum
	sql  string
	// searches returns the workloads of the design's scenarios.
	searches func(Program) []search
	bugs     []bug
}

// way is one correct implementation of a design.
type way struct {
	name string
	// hasNoUniqueRef is true if a lock, instead of a unique index, prevents duplicate values of orders.ref.
	hasNoUniqueRef bool
}

// designs are assigned to seeds round-robin, so adding one changes the program of every seed.
var designs = []design{worker, request, checkout, outbox, payCancel}

// Each feature is enabled for one in this many seeds.
const (
	bulkOdds        = 3
	meaninglessOdds = 4
	habitOdds       = 5
	surroundingOdds = 3
)

// Draw deterministically generates the program for a seed, which must be at least 1. The program contains a bug, which
// [Program.Correct] removes, and has no surroundings.
func Draw(seed int) Program { return draw(seed, designs[(seed-1)%len(designs)], Stripe) }

// DrawMollie is like [Draw], but every seed generates a checkout at Mollie.
func DrawMollie(seed int) Program { return draw(seed, checkout, Mollie) }

func draw(seed int, d design, provider Provider) Program {
	b := drawBug(seed, d, provider)
	p := Program{
		Seed: seed, Design: d.name, Provider: provider, Way: drawWay(seed, d, b), Habits: drawHabits(seed, d, b),
		Bulk: seed%bulkOdds == 0, Meaningless: roll(seed, "meaningless")%meaninglessOdds == 0,
		Bug: b.name,
	}
	p.Words = p.spellings()
	return p
}

// Correct returns the same program without its bug.
func (p Program) Correct() Program {
	p.Bug = ""
	return p
}

// Name returns the name of the program's directory, such as 7-broken.
func (p Program) Name() string {
	if p.Bug == "" {
		return fmt.Sprint(p.Seed, "-correct")
	}
	return fmt.Sprint(p.Seed, "-broken")
}

// String describes the program's design, bug and surroundings, such as "worker/lease +bulk no-key [retries poller]".
func (p Program) String() string {
	text := p.Design + "/" + p.Way
	if p.Provider != Stripe {
		text += " +" + string(p.Provider)
	}
	if p.Bulk {
		text += " +bulk"
	}
	if p.Meaningless {
		text += " +meaningless"
	}
	text = strings.TrimSpace(text + " " + p.Bug)
	if len(p.Surroundings) > 0 {
		text += fmt.Sprint(" ", p.Surroundings)
	}
	return text
}

// roll returns a pseudo-random number that depends only on seed and choice, so adding a choice does not affect the
// others.
func roll(seed int, choice string) uint64 {
	sum := sha256.Sum256(fmt.Append(nil, seed, " ", choice))
	return binary.BigEndian.Uint64(sum[:])
}

// pick chooses an item pseudo-randomly by rendezvous hashing of seed and name, so adding an item affects only the seeds
// that choose it.
func pick[T any](seed int, items []T, nameOf func(T) string) T {
	return slices.MinFunc(items, func(a, b T) int { return cmp.Compare(roll(seed, nameOf(a)), roll(seed, nameOf(b))) })
}

// groups is the number of consecutive seeds of one design that are guaranteed different bugs.
const groups = 5

// drawBug picks one of the design's own bugs or, for two seeds in five, a shared one. Bugs are grouped by list index,
// and the groups are used round-robin.
func drawBug(seed int, d design, provider Provider) bug {
	round, nth := (seed-1)/len(designs), (seed-1)%len(designs)
	inGroup := func(all []bug) (found []bug) {
		for i, b := range all {
			if i%groups == (round+nth)%groups && fits(b.designs, d.name) && fits(b.providers, provider) {
				found = append(found, b)
			}
		}
		return found
	}
	candidates := inGroup(d.bugs)
	if len(candidates) == 0 || roll(seed, "shared bug")%5 < 2 {
		candidates = inGroup(sharedBugs)
	}
	return pick(seed, candidates, func(b bug) string { return "bug " + b.name })
}

func drawWay(seed int, d design, b bug) string {
	possible := items.Filter(d.ways, func(w way) bool { return fits(b.ways, w.name) })
	return pick(seed, possible, func(w way) string { return "way " + w.name }).name
}

func drawHabits(seed int, d design, b bug) (names []string) {
	for _, h := range habits {
		isDrawn := fits(h.designs, d.name) && roll(seed, "habit "+h.name)%habitOdds == 0
		if isDrawn || h.name == b.needs {
			names = append(names, h.needs, h.name)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
}

// fits reports whether a name is allowed. An empty list allows all.
func fits[T comparable](allowed []T, name T) bool {
	return len(allowed) == 0 || slices.Contains(allowed, name)
}

func (p Program) design() design {
	return designs[slices.IndexFunc(designs, func(d design) bool { return d.name == p.Design })]
}

func (p Program) way() way {
	ways := p.design().ways
	return ways[slices.IndexFunc(ways, func(w way) bool { return w.name == p.Way })]
}
