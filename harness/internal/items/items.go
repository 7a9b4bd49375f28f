// Package items has the helpers for slices and maps that the standard library lacks. None changes its argument.
package items

import (
	"maps"
	"slices"
)

// Filter returns the items that match, in a new slice.
func Filter[T any](all []T, match func(T) bool) []T {
	return Without(all, func(each T) bool { return !match(each) })
}

// Without returns the items that don't match, in a new slice.
func Without[T any](all []T, match func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), match)
}

// Unmatched greedily pairs matching elements of two lists, and returns the unpaired elements of each.
func Unmatched[T any](one, other []T, match func(a, b T) bool) (oneLeft, otherLeft []T) {
	otherLeft = slices.Clone(other)
	for _, a := range one {
		if at := slices.IndexFunc(otherLeft, func(b T) bool { return match(a, b) }); at >= 0 {
			otherLeft = slices.Delete(otherLeft, at, at+1)
		} else {
			oneLeft = append(oneLeft, a)
		}
	}
	return oneLeft, otherLeft
}

// Keys returns the keys of all the maps, sorted.
func Keys[M ~map[string]V, V any](all ...M) (keys []string) {
	for _, each := range all {
		keys = slices.AppendSeq(keys, maps.Keys(each))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
