package tell

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/judge/core"
	"lostreply/harness/report/story"
)

// This file makes one table of all questions. Most are about a counter or a log, so each gets one line, and no advice.

// Row is one name about which a try asks. `judge --yes` and `judge --no` take its number.
type Row struct {
	Number int // from 1
	Subject
	// NeedsTime is true if no answer helps: see Question.
	NeedsTime bool
}

// Rows returns a row for each name in some questions.
func Rows(questions []Question) (rows []Row) {
	for _, q := range questions {
		for _, s := range q.Subjects {
			if !slices.ContainsFunc(rows, func(r Row) bool { return r.Name == s.Name }) {
				rows = append(rows, Row{Number: len(rows) + 1, Subject: s, NeedsTime: q.NeedsTime})
			}
		}
	}
	return rows
}

// Guessed returns what the guess declares. That is nothing if there is none.
func (r Row) Guessed() core.Roles {
	switch {
	case r.NeedsTime || r.Guess == nil:
		return nil
	case r.Guess.IsBug:
		return r.Roles(0)
	}
	return r.Roles(1)
}

// guess returns the last cell of the row, and a short form for a row that has little room.
func (r Row) guess() (long, short string) {
	switch {
	case r.NeedsTime:
		return "it may only need more time", "?"
	case r.Guess == nil:
		return "? yes if " + r.Answers[0].If, "?"
	case r.Guess.IsBug:
		return "yes: " + r.Guess.Why, "yes"
	}
	return "no: " + r.Guess.Why, "no"
}

// questionTable returns the table of all questions, with the commands that answer them.
func (p Printer) questionTable(r Report) string {
	rows := Rows(r.Questions)
	heading := fmt.Sprintf(
		"UNSURE   %d things differ after a fault. Is that a bug? The guess is on the right",
		len(rows),
	)
	if len(rows) == 1 {
		heading = "UNSURE   1 thing differs after a fault. Is that a bug? The guess is on the right"
	}
	if !p.Verbose {
		heading += ", and -v tells the story"
	}
	return heading + "\n" + tableOf(rows, JudgeCommand(p.Command, p.Folder))
}

// tableOf returns some rows, and the commands that answer them. Judge is the result of JudgeCommand.
func tableOf(rows []Row, judge string) string {
	const widestText = 64 // a longer one takes the room of its guess
	column := 0
	for _, each := range rows {
		column = max(column, min(width(each.Text), widestText))
	}
	var lines []string
	for _, each := range rows {
		long, short := each.guess()
		start := story.Cut(fmt.Sprintf("%5d  %-*s", each.Number, column, each.Text), Width-len(gap+short)) + gap
		switch tight := strings.TrimRight(start, " ") + gap; {
		case width(start+long) <= Width:
			lines = append(lines, start+long)
		case width(tight+long) <= Width:
			lines = append(lines, fmt.Sprintf("%-*s%s", Width-width(long), tight, long))
		default:
			lines = append(lines, start+short)
		}
	}
	return strings.Join(append(lines, indented(commandsFor(rows, judge))...), "\n")
}

func commandsFor(rows []Row, judge string) (lines []string) {
	var open []string
	hasGuess, needsTime := false, false
	for _, each := range rows {
		if !each.NeedsTime {
			open = append(open, strconv.Itoa(each.Number))
		}
		hasGuess = hasGuess || each.Guessed() != nil
		needsTime = needsTime || each.NeedsTime
	}
	if hasGuess {
		lines = append(lines, "To agree with the guesses:  "+judge+" --as-guessed")
	}
	if len(open) == 1 {
		lines = append(lines, fmt.Sprintf("To answer:  %s --yes %s   or --no %[2]s", judge, open[0]))
	} else if len(open) > 1 {
		others := strings.Join(open[1:min(3, len(open))], ",")
		lines = append(lines, fmt.Sprintf("To answer:  %s --yes %s --no %s", judge, open[0], others))
	}
	if needsTime {
		lines = append(lines, "--time has ended before unfinished work had its 32 days. To run them now:  "+judge)
	}
	return lines
}
