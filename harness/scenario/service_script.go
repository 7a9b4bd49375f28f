package scenario

import (
	"slices"

	"lostreply/harness/scenario/yaml"
)

// ValidateScript returns the mistakes of a call's script that the decoder can't find, such as entries that no request
// can reach, and impossible answers.
func ValidateScript(call Call, script []ScriptEntry) yaml.Problems {
	var problems problemList
	for i := range script {
		entry := &script[i]
		if entry.Key != "" && call.Key == nil {
			problems.addf(entry.At, "the call has no key: give it one in system.yaml, such as key: Idempotency-Key")
		}
		if first := slices.IndexFunc(script[:i], entry.coveredBy); first >= 0 {
			problems.addf(entry.At, "no call can reach this entry: the entry at line %d matches them all",
				script[first].At.Line)
		}
		if !call.IsRead() {
			problems.validateAcceptance(entry)
		} else if entry.Accept != nil {
			problems.addf(entry.At, "this call only reads: leave accept out")
		}
		if entry.Answer != nil && entry.Answer.NoReply == "" {
			names := answerPlaceholders()
			if entry.Accept != nil && !*entry.Accept {
				names = slices.DeleteFunc(names, func(name string) bool { return name == "id" || name == "replayed" })
			}
			problems.validateAnswer(entry.Answer, names)
		}
	}
	return problems.list
}

// validateAcceptance reports an entry that does not say whether the service did what it was asked for. An error status
// alone does not say that: a service can fail before or after it does the work.
func (p *problemList) validateAcceptance(entry *ScriptEntry) {
	replies := entry.Answer == nil || entry.Answer.NoReply == ""
	status, hasBody := 0, false
	if entry.Answer != nil {
		status, hasBody = int(entry.Answer.Status), entry.Answer.Body.Given()
	}
	refuses := status != 0 && !IsSuccess(status)
	switch {
	case entry.Accept == nil && replies && refuses:
		p.addf(entry.At, "set accept: true or accept: false: status %v does not tell whether the "+
			"service carried out the call", entry.Answer.Status.Value())
	case entry.Accept != nil && !*entry.Accept && replies && !refuses && !hasBody:
		p.addf(entry.At, "accept: false needs an answer: an error status, a body, "+
			"hang or reset")
	}
}

// coveredBy returns true if an earlier entry takes all requests that this one is for.
func (e *ScriptEntry) coveredBy(earlier ScriptEntry) bool {
	if earlier.Request != 0 {
		// The number counts only calls that match key and ref. So with another key or ref, it means another call.
		return earlier.Request == e.Request && earlier.Key == e.Key && earlier.Ref == e.Ref
	}
	return (earlier.Key == "" || earlier.Key == e.Key) && (earlier.Ref == "" || earlier.Ref == e.Ref)
}
