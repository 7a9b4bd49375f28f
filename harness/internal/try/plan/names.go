package plan

import (
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario"
)

// ServiceOf returns the service part of a call name: "stripe" for "stripe.pay".
func ServiceOf(call string) string {
	service, _, _ := strings.Cut(call, ".")
	return service
}

// IsBuiltIn reports whether lostreply includes a fake of the named service.
func IsBuiltIn(service string) bool { return slices.Contains(scenario.BuiltInNames(), service) }

var notInNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// NameFrom converts text into a file name or YAML key, replacing each run of non-alphanumeric characters with
// separator.
func NameFrom(text, separator string) string {
	return strings.Trim(notInNames.ReplaceAllString(text, separator), separator)
}
