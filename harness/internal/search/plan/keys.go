package plan

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file defines the actions and predicates with which Redis loses its keys. A lost lock does no harm by itself, so the
// fault table also combines the loss with each kind of rival.

var (
	keysVanish         = action{evict, traits{losesLock: true}}
	keysVanishEarly    = action{write: evictBeforeInput}
	webhooksFindNoKeys = action{write: evictBeforeWebhooks}
)

func evict(s *script, _ Point) { s.add("evict", &step.Evict{Keys: s.of.scenario.Faults.Keys}) }

func evictBeforeInput(s *script, p Point) {
	s.openUpTo(p.before)
	evict(s, p)
	s.drain()
}

func evictBeforeWebhooks(s *script, p Point) {
	repeatWebhooks(s, p)
	evict(s, p)
	slices.Reverse(s.steps[len(s.steps)-2:]) // so that it precedes the step that repeats them
}

func isAtRedis(_ *Plan, p Point) bool { return p.To == scenario.RedisName }

func isInBackground(_ *Plan, p Point) bool { return !p.isAwaited() }

// followsRedis selects the points before which a program has written to Redis. Of the reads, it selects only those of Redis.
func followsRedis(pl *Plan, p Point) bool {
	if p.PointKind == atStoreRead && !isAtRedis(pl, p) {
		return false
	}
	return pl.History.Any(func(op *history.Operation) bool {
		return op.To == scenario.RedisName && op.ID < p.ID && op.HasChanged()
	})
}

// isLastBeforeLoss selects a point that no operation follows before which Redis loses its keys.
func isLastBeforeLoss(pl *Plan, p Point) bool {
	return !slices.ContainsFunc(pl.points, func(other Point) bool {
		return other.PointKind&(anyChange|atStoreRead) != 0 && other.ID > p.ID && followsRedis(pl, other)
	})
}

// UnknownKeys returns the patterns under the scenario's key `keys` that match no key which the baseline writes.
func (pl *Plan) UnknownKeys() []string {
	return items.Without(pl.scenario.Faults.Keys.Values(), func(pattern string) bool {
		expression := regexp.MustCompile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*") + "$")
		return slices.ContainsFunc(pl.History.Effects, func(e history.Effect) bool {
			return e.Kind == history.KeyEffect && expression.MatchString(e.Object)
		})
	})
}
