// Package generated draws programs that nobody has seen, and whose right verdict is known. It lets lostreply try them,
// answers its questions as their owner would, and scores the result. README.md says how to use it.
//
//   - draw.go makes a [Program] from a seed. It chooses from the lists in design_*.go, habits.go and bugs.go
//   - data.go describes tables and keys, and project.go writes the files and the arguments of a try
//   - owner.go answers questions, score.go scores one try, and summary.go counts several. These are pure functions
//   - folder.go keeps the binaries and the results, and run.go runs lostreply
//
// The code of all programs is in the folder shop.
package generated

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
)

// Program is one generated program. The shop reads it as JSON.
type Program struct {
	Seed int
	// Design is what it does, and Way how it does that correctly.
	Design, Way string
	// Habits do no harm.
	Habits []string
	// Bulk is true if its job is one request among several, with sessions, a cache and a flag for a page view.
	Bulk bool
	// Meaningless is true if the names of its tables, columns and keys say nothing.
	Meaningless bool
	// Bug is empty if it is correct. A finding must then name one of the Mistakes.
	Bug      string
	Mistakes []string
	// Words says how it spells the names and states that the shop's code has, if it spells them differently.
	Words map[string]string
	// Names says what its tables, columns and keys are worth, as it spells them.
	Names map[string]Worth
}

// design is a kind of application.
type design struct {
	name string
	ways []way
	// data and sql are what it needs beside the table of orders.
	data []datum
	sql  string
	// arguments returns its commands and jobs, as `try` takes them.
	arguments func(Program) []string
	bugs      []bug
}

// way is one correct solution for a design.
type way struct {
	name string
	// hasNoUniqueRef is true if a lock keeps two orders from having one ref, and no index.
	hasNoUniqueRef bool
	// savesOnlyPaid is true if an order has no row before its payment.
	savesOnlyPaid bool
}

// designs take turns. So a further one changes what each seed draws.
var designs = []design{worker, request, checkout, outbox, payCancel}

// One seed in so many has these.
const (
	bulkOdds        = 3
	meaninglessOdds = 4
	habitOdds       = 5
)

// Draw returns the program of a seed, which must be 1 or more. It has a bug: see [Program.Correct].
func Draw(seed int) Program {
	d := designs[(seed-1)%len(designs)]
	b := drawBug(seed, d)
	p := Program{
		Seed: seed, Design: d.name, Way: drawWay(seed, d, b), Habits: drawHabits(seed, d, b),
		Bulk: seed%bulkOdds == 0, Meaningless: roll(seed, "meaningless")%meaninglessOdds == 0,
		Bug: b.name, Mistakes: slices.Clone(b.mistakes),
	}
	p.Words = p.spellings()
	p.Names = p.worths()
	return p
}

// Correct returns the same program without its bug.
func (p Program) Correct() Program {
	p.Bug, p.Mistakes = "", nil
	return p
}

// Name is that of its folder, such as 7-broken.
func (p Program) Name() string {
	if p.Bug == "" {
		return fmt.Sprint(p.Seed, "-correct")
	}
	return fmt.Sprint(p.Seed, "-broken")
}

// String returns its design and its bug, such as "worker/lease +bulk no-key".
func (p Program) String() string {
	text := p.Design + "/" + p.Way
	if p.Bulk {
		text += " +bulk"
	}
	if p.Meaningless {
		text += " +meaningless"
	}
	return strings.TrimSpace(text + " " + p.Bug)
}

// roll returns a random number that depends only on the seed and on what it decides. So a new habit leaves all other
// choices as they were.
func roll(seed int, choice string) uint64 {
	sum := sha256.Sum256(fmt.Append(nil, seed, " ", choice))
	return binary.BigEndian.Uint64(sum[:])
}

// pick returns the item with the lowest roll. So a new item changes only the seeds that pick it.
func pick[T any](seed int, items []T, nameOf func(T) string) T {
	return slices.MinFunc(items, func(a, b T) int { return cmp.Compare(roll(seed, nameOf(a)), roll(seed, nameOf(b))) })
}

// groups is how many seeds of a design follow each other before a bug can come again.
const groups = 5

// drawBug picks one of the design's own bugs or, in two seeds of five, a shared one. A bug's place in its list gives
// it a group, and the groups take turns.
func drawBug(seed int, d design) bug {
	round, nth := (seed-1)/len(designs), (seed-1)%len(designs)
	inGroup := func(all []bug) (found []bug) {
		for i, b := range all {
			if i%groups == (round+nth)%groups && fits(b.designs, d.name) {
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
	possible := slices.DeleteFunc(slices.Clone(d.ways), func(w way) bool { return !fits(b.ways, w.name) })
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
func fits(allowed []string, name string) bool {
	return len(allowed) == 0 || slices.Contains(allowed, name)
}

func (p Program) design() design {
	return designs[slices.IndexFunc(designs, func(d design) bool { return d.name == p.Design })]
}

func (p Program) way() way {
	ways := p.design().ways
	return ways[slices.IndexFunc(ways, func(w way) bool { return w.name == p.Way })]
}
