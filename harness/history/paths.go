package history

import (
	"regexp"
	"strconv"
	"strings"
)

// A path segment is treated as an ID if it matches idInPath (it contains a digit or an @) but not apiVersion.
var (
	idInPath   = regexp.MustCompile(`[@\d]`)
	apiVersion = regexp.MustCompile(`^(v\d[\w.]*|\d+\.\d+|\d{4}-\d\d(-\d\d)?|[a-z]+2)$`)
)

// PathPattern replaces the IDs in a URL path with placeholders: /charges/17 becomes /charges/{id}.
func PathPattern(path string) string {
	parts, ids := strings.Split(path, "/"), 0
	for i, part := range parts {
		if idInPath.MatchString(part) && !apiVersion.MatchString(part) {
			ids++
			parts[i] = "{id" + strings.TrimPrefix(strconv.Itoa(ids), "1") + "}"
		}
	}
	return strings.Join(parts, "/")
}
