package plan

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/known"
	"lostreply/harness/scenario/yaml"
)

// Planned is a fault combined with the injection point at which one run injects it.
type Planned struct {
	Fault
	Point
	workload *Workload
	rivalry  rivalry
	isQuick  bool
	furtherRun
}

// String describes the fault for users, such as "worker, at POST /charges: crash before the reply arrives".
func (p Planned) String() string {
	text := p.Description
	if !p.isAtWholeJob() || p.PointKind&(atInput|atInsert) != 0 {
		text = p.Site() + ": " + text
	}
	if p.Params.Word != "" {
		text += fmt.Sprintf(" for each call with %q", p.Params.Word)
	}
	if due := p.workload.timer.due; due > 0 {
		text += ", just before the timer at " + yaml.DurationText(due.Round(time.Second))
	} else if p.workload.isReversed && p.PointKind != atSides {
		text += ", with the sides swapped"
	}
	if p.workload.after != nil {
		text += ", after " + p.workload.after.String()
	}
	return text
}

// Name is how a known failure refers to the fault, such as "crash-after-call: worker, at POST /charges of bank". It has no
// wording of the fault table.
func (p Planned) Name() known.Fault { return p.nameIn(byName, true) }

func (p Planned) nameIn(way spelling, hasService bool) known.Fault {
	p.Place = p.Place.in(way)
	name := known.Fault{Row: string(p.FaultID), Program: p.Place.Program, Place: p.place()}
	lacksService := p.Operation.Kind == history.ServiceCall && !p.NamesService
	if hasService && lacksService { // a known failure moves only within its service
		if rest, isCall := strings.CutPrefix(name.Place, p.Label()); isCall {
			name.Place = p.Label() + " of " + p.To + rest
		}
	}
	if due := p.workload.timer.due; due > 0 {
		name.Variation = "; timer at " + yaml.DurationText(due.Round(time.Second))
	} else if p.workload.isReversed && p.PointKind != atSides {
		name.Variation = "; swapped"
	}
	if p.workload.after != nil {
		name.Variation += known.After + p.workload.after.nameIn(way, hasService).String()
	}
	return name
}

// IsQuick reports whether a quick search injects the fault: see markQuick.
func (p Planned) IsQuick() bool { return p.isQuick }

// isQuickRow reports whether the fault table makes the fault quick at its point.
func (p Planned) isQuickRow() bool {
	if p.IsQuickInJob {
		isWriteOfJob := !p.isRead() && !p.isAwaited()
		return isWriteOfJob || p.isInClaimedJob()
	}
	return p.QuickAt&p.PointKind != 0
}

// markQuick marks the faults of the quick rows. A kind that the scenario names, alone or by its family, is quick as a whole if
// it has none of those, as it would get no run, or if `transient` has selected it already.
func (pl *Plan) markQuick(all []Planned) {
	search := pl.scenario.Faults
	hasQuickFault := map[string]bool{}
	for i, p := range all {
		if isOfMigration := p.changesSchema && p.FaultID != crashAfterCommit; isOfMigration || p.isStartUp {
			continue // a program may run hundreds of them at each start
		}
		if p.isQuickRow() {
			all[i].isQuick = true
			hasQuickFault[p.Kind] = true
		}
	}
	for i, p := range all {
		isWantedWhole := !hasQuickFault[p.Kind] || search.Names(faultkind.Transient)
		isNamed := search.Names(p.Kind) || search.Names(faultkind.Of(p.Kind).Family)
		if isNamed && isWantedWhole {
			all[i].isQuick = true
		}
	}
}

// Site describes the injection point for users, such as "worker, at commit of orders.status → paid".
func (p Planned) Site() string {
	return known.Fault{Program: p.Place.Program, Place: p.place()}.Point()
}

// place is the Site without the program.
func (p Planned) place() string {
	if p.PointKind == atInput {
		return fmt.Sprint(p.Place.Names[0], " before ", p.step)
	} else if p.PointKind == atInsert {
		return fmt.Sprintf("new row %d of %s in %s", p.row.nth, p.Place.Data[0], p.step)
	} else if p.isAtWholeJob() {
		return p.Place.Names[0]
	}
	return p.Place.label
}

// StepText names the user's step during or after which the fault comes, with the first line of its YAML. It is empty for a
// fault that spans several steps.
func (p Planned) StepText() string {
	source := p.workload.scenario.Source
	for _, each := range p.workload.steps {
		line := each.At.Line
		isInFile := line > 0 && line <= len(source)
		if isInFile && each.Kind != "wait" && p.workload.stepAt(each.At) == p.step {
			return fmt.Sprintf("%s (%s)", p.step, strings.Trim(source[line-1], " -:"))
		}
	}
	return p.step
}

// ID identifies the fault in all searches of its scenario, as long as the program has the same statement in that step.
func (p Planned) ID() string {
	a := p.address
	own := checksum(p.Group(), a.Statement, a.Contains, a.Nth, p.Incarnation)
	if p.workload.after != nil {
		return p.workload.after.ID() + pairSeparator + own
	}
	return own
}

// Group is equal for the faults of one row at the events of one name in one step. Even if chance changes how often a
// statement runs, or which state it writes, each search puts a fault in the same group.
func (p Planned) Group() string {
	where := fmt.Sprint(p.address.Step, p.Event)
	if p.isAtWholeJob() {
		where = fmt.Sprintln(p.before, p.window, p.Event, p.To)
	} else if p.address.Step == 0 {
		where = fmt.Sprintln(p.before, p.window, p.To, p.Sending, p.Event, p.Nth, p.Params.Word)
	}
	reversed := -1
	if p.workload.isReversed {
		reversed = p.workload.races[0].first
	}
	if nth := p.workload.timer.nth; nth > 0 {
		where += fmt.Sprint(" timer ", nth)
	}
	if p.workload.after != nil {
		where += " after " + p.workload.after.Group()
	}
	return checksum(p.FaultID, p.Place.Program, where, reversed)
}

func checksum(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))
	return hex.EncodeToString(sum[:5])
}

// Faults combines each fault that the scenario selects with each point where it applies, in the order of the table.
func (pl *Plan) Faults() (all []Planned) {
	for _, fault := range Faults {
		if !pl.scenario.Faults.Selects(fault.Kind) {
			continue
		}
		if pl.isReversed && fault.rival != otherSide { // the first order has had the other faults
			continue
		}
		seen := map[string]bool{}
		for _, p := range pl.points {
			if !pl.keep.holds(pl, p) || !fault.appliesAt(pl, p) {
				continue
			}
			if fault.adjust != nil {
				p = fault.adjust(pl, p)
			}
			if !pl.locate(&p, fault) {
				continue
			}
			p = p.asFirstInstance()
			if fault.hasEarlyRival {
				p = pl.withEarlyRivals(p)
			} else if fault.hasSecondInstance {
				p = pl.withSecondInstance(p)
			}
			planned := Planned{Fault: fault, Point: p, workload: pl.Workload}
			if id := planned.ID(); !seen[id] {
				seen[id] = true
				if fault.rival != noRival {
					planned.rivalry = pl.rivalryOf(fault, p)
				}
				all = append(all, planned)
			}
		}
	}
	pl.markQuick(all)
	return all
}

// canInject reports whether the steps of a search can reach p, and do there what the fault needs.
func (pl *Plan) canInject(f Fault, p Point) bool {
	daemons, _ := supervised(pl.steps[:p.before])
	if f.hasTwoWorkers && !slices.Contains(daemons.Values(), p.Origin) {
		return false // a second run of a command is another job: `concurrently` races those
	}
	if !f.actsOnRequest || !p.InRequest {
		return true
	}
	isLaterRequest := func(r *ClientRequest) bool {
		return r.WorkerID == p.ClientRequest.WorkerID && p.ClientRequest.ID < r.ID && r.ID < p.ID
	}
	return !slices.ContainsFunc(pl.Requests, isLaterRequest)
}

// asFirstInstance attributes p to the first of its rivals, whose name the held worker takes.
func (p Point) asFirstInstance() Point {
	if len(p.instances) > 1 {
		op := *p.Operation
		op.Worker = p.instances[0]
		p.Operation = &op
		p.Origin = op.Worker
	}
	return p
}
