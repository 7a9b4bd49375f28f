package scenario

import (
	"fmt"
	"slices"

	"lostreply/harness/scenario/yaml"
)

// problemList collects mistakes, so that a user sees all of them at once.
type problemList struct {
	list yaml.Problems
}

// addf adds a problem. A problem without a position is left out if there are others: it follows from a missing key,
// which the decoder has reported.
func (p *problemList) addf(at yaml.Position, format string, arguments ...any) {
	p.add(yaml.Problems{{At: at, Message: fmt.Sprintf(format, arguments...)}})
}

// add adds problems that were found elsewhere. Like addf, it leaves out a problem without a position if there are
// others.
func (p *problemList) add(others yaml.Problems) {
	for _, problem := range others {
		if problem.At != (yaml.Position{}) || len(p.list) == 0 {
			p.list = append(p.list, problem)
		}
	}
}

// mustBeOneOf reports a name that is not among the valid ones. The argument what is the kind of name, such as "fact".
func (p *problemList) mustBeOneOf(what string, name yaml.Text, valid []string) {
	if !slices.Contains(valid, name.Value) {
		p.addf(name.At, "%s", yaml.Unknown(what, name.Value, valid))
	}
}

// err returns all problems as one error, or nil if there are none.
func (p *problemList) err() error { return p.list.Err() }
