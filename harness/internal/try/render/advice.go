package render

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/scenario"
)

// Fix returns the recommended fix for a diagnosis, or "" for the zero Diagnosis. noun is what the output calls the job,
// such as "order". Secrets are not masked.
func Fix(d diagnose.Diagnosis, noun string) string {
	m, _ := diagnose.Named(d.Mistake)
	w := wording{Diagnosis: d, noun: noun}
	return w.expand(m.Fix)
}

// Why returns the explanation of a diagnosis, and the tables, queues and services that it mentions. The explanation
// makes sense only if the finding's printed timeline shows those names.
func Why(d diagnose.Diagnosis, noun string) (why string, mentions []string) {
	m, _ := diagnose.Named(d.Mistake)
	w := wording{Diagnosis: d, noun: noun}
	why = w.expand(m.Why)
	return why, w.mentions
}

// leadingName matches the first component of a name, such as the table in wallets.cents.
var leadingName = regexp.MustCompile(`^[\w-]+`)

// showsAll reports whether each of the names appears in the printed lines of a finding. Those lines abbreviate, so the
// first component is enough, such as wallets for wallets.cents.
func showsAll(lines, names []string) bool {
	printed := strings.Join(lines, "\n")
	isAbsent := func(name string) bool { return !strings.Contains(printed, leadingName.FindString(name)) }
	return !slices.ContainsFunc(names, isAbsent)
}

// wording expands variables such as $service in the explanation and the fix for one diagnosis.
type wording struct {
	diagnose.Diagnosis
	noun     string
	mentions []string // the names that the expanded text expects the story to show
}

func (w *wording) expand(template string) string { return os.Expand(template, w.variable) }

// variable returns the value of a template variable. It panics if there is no such variable.
func (w *wording) variable(name string) string {
	switch name {
	case "job": // a restart is a new run, so advice must be about the items that a run processes
		return strings.Replace(w.noun, "run", "job", 1)
	case "subject":
		return w.mention(referenceTo(w.Subject))
	case "other":
		return w.mention(referenceTo(w.Other))
	case "missing":
		if missing := referenceTo(w.Missing); missing != referenceTo(w.Subject) {
			return missing.String()
		}
		return "the next step"
	case "column":
		w.mentions = append(w.mentions, w.Column)
		return w.Column
	case "service":
		return cmp.Or(w.Subject.Server, w.Subject.To)
	case "receiver":
		if w.Subject.Kind == history.PeerCall {
			return w.Subject.To
		}
		return w.Subject.Worker
	case "keyPlace": // completes "an idempotency key" with its header or field, if that is unusual
		if w.KeyName == "" {
			return ""
		}
		return " in " + w.KeyName
	}
	panic("unknown variable in an advice template: " + name)
}

// mention formats r, as in "the write to orders", and records its name in w.mentions so that the caller can check that
// the printed timeline shows it.
func (w *wording) mention(r reference) string {
	if r.name != scenario.MailServer { // stories show the emails instead
		w.mentions = append(w.mentions, r.name)
	}
	return r.String()
}

// reference is how a sentence refers to an operation, as in "the call to Stripe" or "the write to orders".
type reference struct{ action, name string }

func (r reference) String() string { return "the " + r.action + " " + r.name }

func referenceTo(op *history.Operation) reference {
	switch {
	case op.Sending > 0: // a story shows a client's request without its receiver
		return reference{"request", op.Label()}
	case op.Kind != history.Query:
		return reference{"call to", cmp.Or(op.Server, op.To)}
	case op.Handling == history.Publishes:
		return reference{"message to", op.Object}
	case len(op.Writes) > 0:
		return reference{"write to", op.Writes[0]}
	case op.Access == history.Reads || op.Access == history.Locks:
		return reference{"read of", cmp.Or(op.Object, op.Server)}
	}
	return reference{"write to", op.Server}
}
