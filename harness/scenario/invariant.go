package scenario

import (
	"fmt"
	"path/filepath"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// AllInvariants selects every invariant in a check.
const AllInvariants = "all"

// Invariant is a property that must hold in the final state of every run. It is a check that refers to no step, and
// whose subject may also be an inline query.
type Invariant struct {
	At       yaml.Position `key:"-"`
	SQL      string        `key:"sql" one:"subject" min:"1" doc:"A query for the rows that violate it."`
	Redis    Command       `key:"redis" one:"subject" doc:"As in a fact."`
	Query    string        `key:"query" one:"subject" min:"1" doc:"As in a fact."`
	Queue    string        `key:"queue" one:"subject" min:"1" doc:"As in a fact."`
	Never    yaml.Text     `key:"never" one:"subject" min:"1" doc:"A query over the run for the rows that violate it, as in a check."`
	Database yaml.Text     `key:"database" doc:"The store of the query. Default: the only one."`
	Of       yaml.Text     `key:"of" doc:"A fact that must have rows. Otherwise the run is inconclusive. With never, any table or query."`
	Subject
	Comparison
}

// FactOf returns the query that an invariant reads: its own, or a named one. It returns false for any other subject.
func (s *System) FactOf(i Invariant) (_ Fact, found bool) {
	if i.Subject.kind() != "" || i.Never.Value != "" {
		return yaml.Get(s.Facts, i.Fact.Value)
	}
	return Fact{At: i.At, Database: i.Database, SQL: i.SQL, Redis: i.Redis, Query: i.Query, Queue: i.Queue}, true
}

// HasComparison reports whether the invariant has an explicit comparison. Without one, it expects no rows.
func (i Invariant) HasComparison() bool { return len(i.kinds()) > 0 }

// Expected returns the invariant's comparison, or the default.
func (i Invariant) Expected() Comparison {
	if i.HasComparison() {
		return i.Comparison
	}
	return Comparison{Count: &Count{Amount: Amount{Max: new(int64)}}}
}

// LoadDraft is LoadSystem for a system whose stores and services are still being discovered. Its facts and invariants
// may name some that it lacks, so call ValidateQueries once it is complete.
//
// Text is the content of the file, which need not be written yet.
func LoadDraft(folder string, text []byte) (*System, error) {
	loader := newLoader(nil)
	loader.draft = text
	system := loader.loadSystem(filepath.Join(folder, SystemFile))
	return system, loader.problems.err()
}

// ValidateQueries returns the errors in the facts and invariants.
func (s *System) ValidateQueries() yaml.Problems {
	p := newPlan(&Scenario{System: s}, s.decoded, &planResult{})
	for _, entry := range s.Facts.Entries {
		validateFact(s, p.problems, "fact", entry)
	}
	for _, entry := range s.Invariants.Entries {
		i := entry.Value
		if i.refersToStep() || !s.decoded { // already reported
			continue
		}
		if i.Never.Value != "" { // the steps that use it validate it, as that takes SQLite
			continue
		}
		if fact, _ := s.FactOf(i); i.Subject.kind() == "" {
			validateFact(s, p.problems, "invariant", yaml.Entry[Fact]{Name: fmt.Sprintf("%q", entry.Name), Value: fact})
		}
		if i.Of.Value != "" {
			p.ValidateFact(i.Of)
		}
		validateSubject(p, i.At, &i.Subject)
	}
	return p.problems.list
}

func (i Invariant) refersToStep() bool {
	namesWorker := len(i.Worker) > 0 || i.Requests.Value != "" || i.Ended != nil || i.Event.Value != "" || i.Line != nil
	return namesWorker || i.UnchangedSince.Value != "" || i.ChangedSince.Value != ""
}

// validateInvariant reports the errors that don't depend on the system's stores and services.
func validateInvariant(s *System, problems *problemList, entry yaml.Entry[Invariant]) {
	switch i := entry.Value; {
	case entry.Name == AllInvariants || strings.TrimSpace(entry.Name) == "":
		problems.addf(entry.At, "an invariant can't be called %q: say what must hold, such as no seat is sold twice",
			entry.Name)
	case i.refersToStep():
		problems.addf(i.At, "an invariant can't refer to a worker or to an earlier check: put this check in a scenario")
	case i.Never.Value != "" && (i.HasComparison() || i.Database.Value != ""):
		problems.addf(i.At, "never reads the run, and must return no rows: leave out all other keys but of")
	case i.Database.Value != "" && i.Subject.kind() != "":
		problems.addf(i.Database.At, "database is for a query: leave it out")
	default:
		p := newPlan(&Scenario{System: s}, s.decoded, &planResult{})
		if i.Subject.kind() == "" {
			i.Fact.Value = entry.Name // a query is compared like a fact
		}
		p.validateExpected(i.At, &i.Subject, new(i.Expected()))
		problems.add(p.problems.list)
	}
}

// ValidateInvariants reports the errors of a check of one invariant, or of AllInvariants.
func (p *Plan) ValidateInvariants(name yaml.Text) {
	all := p.System.Invariants
	if len(all.Entries) == 0 {
		p.Problemf(name.At, "the system has no invariants: add some under `invariants` in %s", SystemFile)
		return
	}
	p.problems.mustBeOneOf("invariant", name, append(yaml.Names(all), AllInvariants))
	for _, entry := range all.Entries {
		p.result.readsEffects = p.result.readsEffects || entry.Value.Effects.Value != ""
	}
}
