package redis

import (
	"context"
	"fmt"
	"strings"
)

// literally escapes what KEYS treats as special, apart from *: see https://redis.io/commands/keys.
var literally = strings.NewReplacer(`\`, `\\`, "?", `\?`, "[", `\[`)

// Evict implements store.Cache.
func (s *Server) Evict(ctx context.Context, patterns []string) (bool, error) {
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
	if _, err := s.Do(ctx, append([]string{"DEL"}, keys...)...); err != nil {
		return false, fmt.Errorf("delete keys of Redis: %w", err)
	}
	return true, nil
}
