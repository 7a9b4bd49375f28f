package scenario

import (
	"lostreply/harness/scenario/yaml"
)

// Acceptance is a finding of `try` that the user accepts. `lostreply accept` writes it.
type Acceptance struct {
	Reason string             `key:"reason,required" doc:"Why you accept it, such as a link to an issue."`
	Job    string             `key:"job" doc:"The name of the affected job, if it has one."`
	After  yaml.Map[[]string] `key:"after,required" doc:"The accepted anomalies, by the type of fault and the store or service into which it is injected: {error at smtp: ['smtp.send: fewer']}."`
}

// HowToForget returns the advice for an entry under `accept` whose bug is fixed.
func HowToForget(name string) string {
	return name + " is gone: remove it from `accept` in " + StateFile + ", so that it can't come back unseen"
}
