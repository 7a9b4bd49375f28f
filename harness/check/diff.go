package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff"
)

// contextLines is how many equal elements are shown around each change.
const contextLines = 2

// Changes is the difference of two lists in the form of a patch, with a line for each element. "- " marks an element
// that is only in the old list, and "+ " one that is only in the new list. It is empty if the lists are equal.
func Changes(old, new []string) []string {
	before := asLines(old)
	edits := udiff.Lines(before, asLines(new))
	diff, err := udiff.ToUnifiedDiff("old", "new", before, edits, contextLines)
	if err != nil {
		return nil // impossible: the edits were made for this text
	}
	var lines []string
	end := 1 // the first line of the old list after the previous hunk
	for _, hunk := range diff.Hunks {
		if hunk.FromLine > end {
			lines = append(lines, "  …")
		}
		end = hunk.FromLine
		for _, line := range hunk.Lines {
			text := strings.TrimSuffix(line.Content, "\n")
			switch line.Kind {
			case udiff.Delete:
				lines = append(lines, "- "+text)
				end++
			case udiff.Insert:
				lines = append(lines, "+ "+text)
			default:
				lines = append(lines, "  "+text)
				end++
			}
		}
	}
	if len(lines) > 0 && end <= len(old) {
		lines = append(lines, "  …")
	}
	return lines
}

// diffElements compares two lists of printed rows or values, and returns a patch. Equal values can print differently,
// as 1 and 1.00 do. So the function equal decides whether expected[i] equals actual[j]. The result same is true if both
// lists have the same elements, in any order.
func diffElements(expected, actual []string, equal func(i, j int) bool) (patch []string, same bool) {
	unmatched, actual := make([]int, len(expected)), slices.Clone(actual)
	for i := range unmatched {
		unmatched[i] = i
	}
	same = len(expected) == len(actual)
	for j := range actual {
		at := slices.IndexFunc(unmatched, func(i int) bool { return equal(i, j) })
		if at < 0 {
			same = false
			continue
		}
		actual[j] = expected[unmatched[at]]
		unmatched = slices.Delete(unmatched, at, at+1)
	}
	if changes := Changes(expected, actual); len(changes) > 0 {
		patch = append([]string{"- expected, + actual:"}, truncateLines(changes, "lines")...)
	}
	return patch, same
}

// wrongOrderHint is the message for rows that differ only in their order.
const wrongOrderHint = "the same rows in another order; does the query have `order by`?"

// truncateLines shortens a long list, and says how many lines are left out.
func truncateLines(lines []string, unit string) []string {
	const limit = 10
	if len(lines) <= limit+1 {
		return lines
	}
	return append(lines[:limit:limit], fmt.Sprintf("… and %d more %s", len(lines)-limit, unit))
}

// asLines joins a list into a text with one line for each element, also if an element contains line ends.
func asLines(list []string) string {
	var text strings.Builder
	for _, element := range list {
		text.WriteString(strings.NewReplacer("\n", `\n`, "\r", `\r`).Replace(element) + "\n")
	}
	return text.String()
}
