package judge

import (
	"fmt"
	"math"
	"slices"

	"lostreply/harness/history"
)

// meter is a number that the job moves, and that also moves without a job, such as a balance with an hourly fee. Its
// last value depends on the time that has passed. So only the job's steps are compared.
type meter struct {
	*Record // in the clean run
	name    string
	sizes   []float64 // of the job's steps
}

// learnMeters finds the steps that both clean runs have, and no run without a job. If the background has steps of several
// sizes, any other may come too. Then a step counts only if it is one of the job's amounts.
func (n *Norm) learnMeters() {
	other, idle := grouped(Records(n.Clean[1])), []groups{grouped(Records(n.Restart))}
	if !n.Seeded {
		idle = append(idle, grouped(Records(n.Start)))
	}
	for _, r := range Records(n.Clean[0]) {
		again := r.in(other)
		for _, name := range keysOf(r.Final()) {
			if again == nil || !n.background.moves(r, name) {
				continue
			}
			anyway := map[float64]bool{}
			for _, each := range idle {
				for _, same := range each[r.Group] {
					for _, step := range same.steps(name) {
						anyway[math.Abs(step)] = true
					}
				}
			}
			m := meter{Record: r, name: name}
			for _, step := range r.steps(name) {
				if size := math.Abs(step); !anyway[size] && slices.Contains(again.steps(name), step) &&
					mayBeAmount(r, name, r.Final()[name], step) && (len(anyway) == 1 || n.isCarried(step)) {
					m.sizes = append(m.sizes, size)
				}
			}
			if len(m.sizes) > 0 {
				n.meters = append(n.meters, m)
			}
		}
	}
}

// read returns the sum of the job's steps in a run, and the meter's last value.
func (m meter) read(run history.History) (sum float64, last string) {
	r := m.in(grouped(Records(run)))
	if r == nil {
		return 0, m.states[0][m.name]
	}
	for _, step := range r.steps(m.name) {
		if slices.Contains(m.sizes, math.Abs(step)) {
			sum += step
		}
	}
	return sum, r.Final()[m.name]
}

func (h *hearing) compareMeters() {
	for _, m := range h.meters {
		wanted, _ := m.read(h.reference)
		got, last := m.read(h.run)
		d := Difference{
			Kind: Twice, Subject: m.Group, Field: m.name, Money: true,
			Text:        fmt.Sprintf("the %s moves %s by %.10g, and not by %.10g", h.Noun, describe(m.Record, m.name), got, wanted),
			Expectation: Expectation{Group: m.Group, With: State{m.name: last}},
		}
		switch {
		case near(got, wanted):
		case math.Abs(got) > math.Abs(wanted):
			h.add(d)
		default:
			d.Kind = Lost
			h.missing = append(h.missing, d)
		}
	}
}
