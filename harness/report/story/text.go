package story

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxLines limits the story lines that Text prints.
const maxLines = 9

// maxWidth is the greatest width of the column before the outcomes, in characters.
const maxWidth = 70

// Text is a story for a terminal, in at most ten lines: the last may say how many are left out.
func Text(all []Line) []string {
	lines, omitted := condensed(all)
	whoWidth, whatWidth := 0, 0
	for _, each := range lines {
		if !each.Fault && each.Worker != "" {
			whoWidth = max(whoWidth, utf8.RuneCountInString(each.Who()))
			whatWidth = max(whatWidth, utf8.RuneCountInString(each.sentence()))
		}
	}
	whatWidth = min(whatWidth, maxWidth)
	texts := make([]string, len(lines))
	for i, each := range lines {
		switch {
		case !each.Fault && each.Worker == "":
			texts[i] = each.What
		case each.Fault && each.Worker != "" && (i == 0 || lines[i-1].Who() != each.Who()):
			texts[i] = Mark + each.Who() + ": " + each.What
		case each.Fault:
			texts[i] = Mark + each.What
		default:
			text := fmt.Sprintf("%-*s  %-*s   %s", whoWidth, each.Who(), whatWidth, each.sentence(), each.result())
			texts[i] = strings.TrimRight(text, " ")
		}
	}
	if omitted > 0 {
		texts = append(texts, fmt.Sprintf("… %d lines are left out", omitted))
	}
	return texts
}

// sentence is like Line.Request, but also names the service, because plain text has no arrow to show it: "charges 49.00
// EUR at Stripe, key …2fde". A service without a name, such as "the mail server", is left out.
func (l Line) sentence() string {
	if l.To != "" && l.To != Database && !strings.Contains(l.What, l.To) && !strings.HasPrefix(l.To, "the ") {
		l.What += " at " + l.To
	}
	return l.Request()
}

// result is Outcome in full words: "✓ charged", "refused: 503", "✓ saved".
func (l Line) result() string {
	if l.saved() {
		return "✓ " + l.Done
	}
	return strings.Replace(l.Outcome(), Mark, "refused: ", 1)
}

// String is the line on its own: "w1 charges 49.00 EUR at Stripe, key …2fde ✓ charged".
func (l Line) String() string {
	if l.Fault {
		return l.Who() + " " + Mark + l.What
	}
	return strings.TrimSpace(l.Who() + " " + l.sentence() + " " + l.result())
}

// condensed drops repeats and the scenario's own SQL. If more than maxLines are left, it first drops lines about saved
// changes, and then the lines farthest from a fault. `omitted` counts only those farthest lines: the story is complete
// without the other dropped lines.
func condensed(all []Line) (lines []Line, omitted int) {
	isSQL := func(l Line) bool { return l.Step == "sql" }
	lines = slices.CompactFunc(slices.DeleteFunc(slices.Clone(all), isSQL), sameText)
	for i, each := range lines {
		for j, earlier := range lines[:i] {
			if each.Again && earlier.What == each.What && earlier.To == each.To {
				lines[i].Main, lines[j].Main = true, true
			}
		}
	}
	for len(lines) > maxLines {
		at := slices.IndexFunc(lines, func(l Line) bool { return l.saved() && !l.Main })
		if at < 0 {
			at = farthest(lines)
			omitted++
		}
		lines = slices.Delete(lines, at, at+1)
	}
	return lines, omitted
}

// farthest is the index of the line that is farthest from any fault. In a tie, it is the last such line. A line with
// Main set has the distance 0.
func farthest(lines []Line) int {
	at, maxDistance := 0, -1
	for i, each := range lines {
		distance := len(lines)
		for j, other := range lines {
			if other.Fault {
				distance = min(distance, max(i-j, j-i))
			}
		}
		if each.Main {
			distance = 0
		}
		if distance >= maxDistance {
			at, maxDistance = i, distance
		}
	}
	return at
}

// sameText reports whether two lines have the same text.
func sameText(a, b Line) bool {
	return a.Who() == b.Who() && a.sentence() == b.sentence() && a.result() == b.result() && a.Fault == b.Fault &&
		a.TimePasses == b.TimePasses
}
