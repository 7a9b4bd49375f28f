package oracle

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// Some anomalies are bugs only if the user says so. Suppose that a worker can't tell whether its charge succeeded, and
// sets the order to `review`. The email and the state `paid` are missing, which is fine if somebody reviews such
// orders. So the oracle judges the run again as if the user had said that. Anomalies that would then be tolerated are
// reported as one question instead of as findings.

// hypothesis is a question for the user, with the roles that the answer "harmless" would declare.
type hypothesis struct {
	question Anomaly
	answer   compare.Roles
}

// hypothesisSources lists the functions that propose a harmless explanation for a failed run, such as "somebody reviews
// these orders", for the user to confirm. Questions about a single difference use byAnswer instead.
var hypothesisSources = []func(*comparison) []hypothesis{
	(*comparison).asksAboutSums,
	(*comparison).asksAboutPaymentPage,
	(*comparison).asksAboutStatus,
	(*comparison).asksAboutParking,
}

func (c *comparison) hypotheses() (all []hypothesis) {
	for _, asker := range hypothesisSources {
		all = append(all, asker(c)...)
	}
	return all
}

func harmless(question Anomaly) []hypothesis {
	return []hypothesis{{question, compare.Roles{question.Name: compare.Ignore}}}
}

// asksAboutParking proposes that a job which stopped in a special state, such as `review`, is handled manually.
func (c *comparison) asksAboutParking() []hypothesis {
	if at, stop := c.findStop(); at >= 0 && stop.Topic == AboutParking {
		return harmless(stop.Anomaly)
	}
	return nil
}

// asksAboutStatus proposes that an unexpected success status is a rejection, as when a form is shown again with 200
// instead of redirecting with 303.
func (c *comparison) asksAboutStatus() []hypothesis {
	at := slices.IndexFunc(c.found, func(e entry) bool { return e.Topic == AboutStatus })
	missing := c.worst(isLacking)
	if at < 0 || missing < 0 || c.found[at].d.Want.Last().Status == 0 {
		return nil
	}
	question := c.found[at].Anomaly
	question.Kind, question.Detail = c.found[missing].Kind, statusAndLoss{question.Detail, c.found[missing].Detail}
	return harmless(question)
}

// asksAboutPaymentPage proposes that it is harmless that the buyer never reached the payment page. Nothing was paid, so
// this depends on what the last page told the buyer.
func (c *comparison) asksAboutPaymentPage() []hypothesis {
	at := slices.IndexFunc(c.found, func(e entry) bool { return e.d.Got == nil && isByBuyer(e.Call) })
	if at < 0 || c.History.Any(isByBuyer) {
		return nil
	}
	question := c.found[at].AsQuestion(AboutUnreached)
	question.Name, question.Shape, question.IsConsequence = question.Subject+":unreached", Unreached, false
	question.Detail = pageNotReached{}
	return harmless(question)
}

// withHypotheses replaces findings with a question if one answer from the user, such as "somebody reviews these
// orders", would make them harmless. It judges the run again assuming each such answer, asks about the first that
// removes anomalies, and repeats for the remaining ones.
func (b *Model) withHypotheses(run JudgedRun, j Judgement) Judgement {
	for _, each := range j.hypotheses {
		if b.isAnswered(each) {
			continue
		}
		assumed := b.assuming(each.answer)
		if rest := assumed.judgeByKind(run); rest.Inconclusive == "" && rest.isBetterThan(j) {
			return j.asking(each.question, assumed.withHypotheses(run, rest))
		}
	}
	return j
}

// isAnswered reports whether the user has already answered the question of a: every name that the answer would declare
// has a role.
func (b *Model) isAnswered(a hypothesis) bool {
	return !slices.ContainsFunc(keysOf(a.answer), func(name string) bool { return b.roleOfName(name) == "" })
}

// assuming returns the model that would result if the user declared these additional roles.
func (b *Model) assuming(answer compare.Roles) *Model {
	key := fmt.Sprint("assuming ", answer)
	if known := b.cached(key); known != nil {
		return known
	}
	s := b.Samples
	s.Known.Declared = compare.Roles{}
	maps.Copy(s.Known.Declared, b.Known.Declared)
	maps.Copy(s.Known.Declared, answer)
	return b.learnAgain(key, s)
}

// untolerated returns the anomalies that no rule tolerates, including consequences of other anomalies.
func (j Judgement) untolerated() []Anomaly {
	return items.Filter(j.Anomalies, func(h Anomaly) bool { return h.Rule == "" })
}

// hasAnomaly reports whether j contains an untolerated anomaly with the same Summary as like.
func (j Judgement) hasAnomaly(like Anomaly) bool {
	return slices.ContainsFunc(j.untolerated(), func(h Anomaly) bool { return h.Exception() == like.Exception() })
}

// isBetterThan reports whether j is free of at least one of other's anomalies, and adds no new finding.
func (j Judgement) isBetterThan(other Judgement) bool {
	isGone := func(h Anomaly) bool { return !j.hasAnomaly(h) }
	isNew := func(h Anomaly) bool { return !other.hasAnomaly(h) }
	return slices.ContainsFunc(other.untolerated(), isGone) && !slices.ContainsFunc(j.Findings(), isNew)
}

// asking returns j with question added. The parameter rest is the judgement if the user answers "harmless". Anomalies
// that rest lacks are marked as consequences of the question. Passes does not change.
func (j Judgement) asking(question Anomaly, rest Judgement) Judgement {
	anomalies := slices.Concat([]Anomaly{question}, rest.untolerated(), j.Tolerated())
	for _, h := range j.untolerated() {
		if h.IsConsequence = true; !rest.hasAnomaly(h) {
			anomalies = append(anomalies, h)
		}
	}
	slices.SortStableFunc(anomalies, Compare)
	j.Anomalies, j.hypotheses = anomalies, nil
	return j
}

// delay returns how much later than expected the run wrote or sent a value that may depend on the time, or 0.
func (c *comparison) delay() time.Duration {
	for _, e := range c.found {
		if days := c.DaysLate(e.d); days > 0 {
			return time.Duration(days) * 24 * time.Hour
		}
	}
	at := c.worst(func(e entry) bool { return e.IsWording() })
	if at < 0 || c.run.RunKind != OneJob && c.run.RunKind != NextJob {
		return 0
	}
	d := c.found[at].d
	return (d.Got.Call.Request.Time - d.Want.Call.Request.Time).Truncate(time.Minute)
}
