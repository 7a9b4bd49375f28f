// Package items has the helper for slices that the standard library lacks.
package items

import "slices"

// Filter returns the items that match, in a new slice.
func Filter[T any](all []T, match func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(each T) bool { return !match(each) })
}
