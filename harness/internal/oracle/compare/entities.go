package compare

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
)

// The comparison works on the entities of package entity.
type (
	// Entity is one thing that a run changed, with every state that it went through.
	Entity = entity.Entity
	// State maps an entity's field names to their values.
	State = entity.State
)

// The names of pseudo-fields: see package entity.
const (
	Whole      = entity.Whole
	PathField  = entity.PathField
	BodyField  = entity.BodyField
	ValueField = history.ValueField
)

// first returns the first item that matches, or the zero value.
func first[T any](items []T, match func(T) bool) (none T) {
	if at := slices.IndexFunc(items, match); at >= 0 {
		return items[at]
	}
	return none
}

// every reports whether all items match. That is true of an empty list.
func every[T any](items []T, match func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !match(item) })
}
