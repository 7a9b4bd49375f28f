package story

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"lostreply/harness/history"
)

// columns holds the column widths of a printed timeline, in characters.
type columns struct{ mark, who, sentence, result, location int }

const gap = "   "

func width(text string) int { return utf8.RuneCountInString(text) }

// columnsOf returns columns that fit into lineWidth. If the lines are too long for that, their sentences get less room.
func columnsOf(lines []Line) (c columns) {
	const usualResult = 16 // a longer one does not move the other lines
	for _, each := range lines {
		if each.Fault || each.Worker == "" {
			continue
		}
		c.who = max(c.who, width(each.Who()))
		c.sentence = max(c.sentence, width(each.sentence()))
		if each.isNew {
			c.mark = len(newMark)
		}
		if each.Location.File != "" {
			c.result = max(c.result, width(each.result()))
			c.location = max(c.location, width(shortLocation(each.Location)))
		}
	}
	c.sentence = min(c.sentence, maxWidth)
	if tooMuch := c.mark + c.who + 2 + c.sentence + c.result + c.location + 2*len(gap) - lineWidth; tooMuch > 0 {
		shorter := min(tooMuch, max(0, c.result-usualResult))
		c.result -= shorter
		c.sentence -= tooMuch - shorter
	}
	return c
}

// roomFor returns how many characters remain for the description in l, after its worker name, result and source
// location.
func (c columns) roomFor(l Line) int {
	room := lineWidth - c.mark - c.who - 2
	if l.Location.File != "" {
		room -= c.location + len(gap)
	}
	if l.result() != "" {
		room -= width(l.result()) + len(gap)
	}
	return room
}

// format aligns a line to the columns. A long sentence continues in a second line.
func (c columns) format(l Line) []string {
	mark := strings.Repeat(" ", c.mark)
	if l.isNew {
		mark = newMark
	}
	start := fmt.Sprintf("%s%-*s  ", mark, c.who, l.Who())
	result := l.result()
	location := shortLocation(l.Location)
	room := c.roomFor(l)
	parts := wrap(l.sentence(), room, lineWidth-width(start))
	text := strings.TrimRight(fmt.Sprintf("%s%-*s%s%s", start, min(c.sentence, room), parts[0], gap, result), " ")
	if location != "" {
		text = fmt.Sprintf("%-*s%s%s", width(start)+c.sentence+len(gap)+c.result, text, gap, location)
	}
	if len(parts) == 1 {
		return []string{text}
	}
	return []string{text, strings.Repeat(" ", width(start)) + parts[1]}
}

// wrap breaks a text at a space into at most two lines with the given widths. The second one is indented.
func wrap(text string, first, second int) []string {
	text = printable(text)
	if width(text) <= first {
		return []string{text}
	}
	head := string([]rune(text)[:max(first, 1)])
	if at := strings.LastIndex(head, ", "); at > len(head)/2 {
		head = head[:at+1]
	} else if at := strings.LastIndex(head, " "); at > 0 {
		head = head[:at]
	}
	return []string{head, cut("  "+strings.TrimSpace(text[len(head):]), second)}
}

// printable replaces control characters, with which a stored value could add lines or move a terminal's cursor.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}

// cut shortens a string to a number of characters, with "…" at its end. If it can, it cuts a list after one of its
// items.
func cut(text string, most int) string {
	if width(text) <= most {
		return text
	}
	kept := string([]rune(text)[:max(most-1, 0)])
	at := strings.LastIndex(kept, ", ")
	if at > len(kept)/2 && strings.Count(kept[:at], "(") == strings.Count(kept[:at], ")") {
		kept = kept[:at+2]
	}
	return kept + "…"
}

// shortLocation abbreviates a source location. The path of a library file starts at its package, and a long path is
// elided in the middle: oscar/…/order/abstract_models.py:396.
func shortLocation(l history.Location) string {
	const longest = 40
	text := l.String()
	for _, installed := range []string{"site-packages/", "dist-packages/", "node_modules/", "gems/"} {
		if _, inside, found := strings.CutLast(text, installed); found {
			text = inside
		}
	}
	parts := strings.Split(text, "/")
	kept := 1
	if strings.HasPrefix(text, "@") { // a package of npm with a scope
		kept = 2
	}
	for from := kept + 1; width(text) > longest && from < len(parts); from++ {
		text = strings.Join(parts[:kept], "/") + "/…/" + strings.Join(parts[from:], "/")
	}
	return text
}
