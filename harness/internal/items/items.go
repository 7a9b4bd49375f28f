// Package items selects elements of a slice without changing it, which the standard library can't.
package items

import "slices"

// Filter returns the items that match, in a new slice.
func Filter[T any](all []T, match func(T) bool) []T {
	return Without(all, func(each T) bool { return !match(each) })
}

// Without returns the items that don't match, in a new slice.
func Without[T any](all []T, match func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), match)
}
