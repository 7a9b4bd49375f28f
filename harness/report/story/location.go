package story

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"lostreply/harness/history"
)

// addLocations ends the text of each line with its location. They form a column, which a very long line does not move.
func addLocations(texts []string, lines []Line) {
	const lastColumn = maxWidth + 50
	width := 0
	for i, each := range lines {
		if length := utf8.RuneCountInString(texts[i]); each.Location.File != "" && length <= lastColumn {
			width = max(width, length)
		}
	}
	for i, each := range lines {
		if each.Location.File != "" {
			texts[i] = fmt.Sprintf("%-*s   %s", width, texts[i], each.Location)
		}
	}
}

// Locations returns the location or nil for each text that Text has made of some lines. It is nil if none has one.
func Locations(texts []string, lines []Line) (locations []*history.Location) {
	for i, text := range texts {
		at := slices.IndexFunc(
			lines,
			func(l Line) bool { return l.Location.File != "" && strings.HasSuffix(text, "   "+l.Location.String()) },
		)
		if at < 0 {
			continue
		}
		if locations == nil {
			locations = make([]*history.Location, len(texts))
		}
		locations[i] = &lines[at].Location
	}
	return locations
}
