package redis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// literally escapes what KEYS treats as special, apart from *: see https://redis.io/commands/keys.
var literally = strings.NewReplacer(`\`, `\\`, "?", `\?`, "[", `\[`)

// Evict implements store.Cache.
func (s *Store) Evict(ctx context.Context, patterns []string) (bool, error) {
	var keys []string
	for _, pattern := range patterns {
		reply, err := s.Do(ctx, "KEYS", literally.Replace(pattern))
		if err != nil {
			return false, fmt.Errorf("list the keys of Redis: %w", err)
		}
		found, _ := reply.([]any)
		for _, key := range found {
			keys = append(keys, fmt.Sprint(key))
		}
	}
	if len(keys) == 0 {
		return false, nil
	}
	earlier, _ := s.Effects(ctx, 0) // the history will say if effects are missing
	if _, err := s.Do(ctx, append([]string{"DEL"}, keys...)...); err != nil {
		return false, fmt.Errorf("delete keys of Redis: %w", err)
	}
	// The log does not say who has sent a DEL, so a worker's later one would be taken for this one.
	_, _ = s.Effects(ctx, 0)
	for i := len(earlier); i < len(s.replay.effects); i++ {
		if e := &s.replay.effects[i]; e.After == nil && slices.Contains(keys, e.Object) {
			e.Verb = history.Evicted
		}
	}
	return true, nil
}
