package step

import (
	"context"
	"fmt"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/run"
)

// maxRows is how many rows of each fact are shown.
const maxRows = 5

// allFacts reads all facts, to help explain a failed check. It reads them from the same place as the check: the
// snapshot, or the database as it is now (fresh). If a fact can't be read, its line says why.
func allFacts(ctx context.Context, fx *run.Fixture, fresh bool) []string {
	var lines, empty []string
	for _, entry := range fx.System().Facts.Entries {
		table, err := fx.Stores.Fact(ctx, entry.Name, fresh)
		if err != nil {
			lines = append(lines, entry.Name+": "+check.Shorten(err.Error()))
			if ctx.Err() != nil { // a locked table used up the time for all facts
				break
			}
			continue
		}
		rows := table.Listing(maxRows)
		switch len(rows) {
		case 0:
			empty = append(empty, entry.Name)
		case 1:
			lines = append(lines, entry.Name+": "+rows[0])
		default:
			lines = append(lines, entry.Name+":")
			for _, row := range rows {
				lines = append(lines, "  "+row)
			}
		}
	}
	if len(empty) > 0 {
		lines = append(lines, "no rows: "+strings.Join(empty, ", "))
	}
	if len(lines) > 0 {
		lines = append(lines, defaultReplies(fx)...)
	}
	return lines
}

// defaultReplies lists the last reply of each fake if system.yaml sets no answer for that call. The check may have
// failed because the worker needs more than the default.
func defaultReplies(fx *run.Fixture) []string {
	var lines []string
	for _, service := range fx.System().Services.Entries {
		journal := fx.History().Calls(service.Name)
		if len(journal) == 0 {
			continue
		}
		last := journal[len(journal)-1].Call
		if call, _ := service.Value.Calls.Get(last.Name); call.Answer == nil && last.Reply != "" {
			lines = append(lines, fmt.Sprintf("%s replied %s; if a worker needs more, give the call an "+
				"answer: {body: {NAME: VALUE}}", service.Name, check.Shorten(last.Reply)))
		}
	}
	return lines
}
