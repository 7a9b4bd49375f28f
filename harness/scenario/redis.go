package scenario

import (
	"strings"

	"lostreply/harness/scenario/yaml"
)

// RedisName is the name by which steps refer to the system's Redis, as if it were a database.
const RedisName = "redis"

// Redis is the Redis server of a system.
type Redis struct {
	At     yaml.Position `key:"-"`
	Places Places        `key:"at" doc:"Its address. Needed unless its port is 6379 or 6380."`
}

// Command is a Redis command. A file gives one text, or a list of words if one of them has a space.
type Command []string

// DecodeStrict reads a text or a list of texts.
func (c *Command) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	words := decodeOneOrMany[string](dec, node)
	if len(words) == 1 {
		words = strings.Fields(words[0])
	}
	if len(words) == 0 {
		dec.Problem(node, "expected a Redis command, such as LLEN jobs")
	}
	*c = words
}

// StrictSchema describes a text or a list of texts.
func (Command) StrictSchema(*yaml.Generator) map[string]any { return oneOrMany() }

// MeansRedis returns true if a step means the system's Redis: it names redis as its database, or it names none and the
// system has only Redis.
func (s *System) MeansRedis(database yaml.Text) bool {
	return s.Redis != nil && (database.Value == RedisName || database.Value == "" && s.Databases.Len() == 0)
}

// validateRedis reports a database with the name of Redis.
func (s *System) validateRedis(problems *problemList) {
	if _, taken := s.Databases.Get(RedisName); taken && s.Redis != nil {
		problems.addf(s.Redis.At, "a database is called redis, too: give it another name")
	}
}
