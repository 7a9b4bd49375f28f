// Package all lists the kinds of stores. Its test holds each of them to what package store promises.
package all

import (
	"lostreply/harness/store"
	"lostreply/harness/store/postgres"
	"lostreply/harness/store/redis"
)

// Kinds are all kinds of stores, in the order in which they are asked whether they recognise a connection.
var Kinds = []*store.Kind{
	postgres.Kind,
	redis.Kind,
}
