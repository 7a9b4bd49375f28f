package main

import (
	"testing"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/wire"
)

// Some drivers inline values into the SQL. The statement's name must not depend on them.
func TestBlockNamesStatementsNotValues(t *testing.T) {
	for what, c := range map[string]struct {
		sent     []wire.Statement
		expected string
	}{
		"values written into the statement": {[]wire.Statement{
			{Label: "update job", Text: "update job set state = 'done' where id = 1"},
			{Label: "update job", Text: "update job set state = 'done' where id = 2"},
		}, `  update_job: {label: "update job"}
`},
		"two statements, with values": {[]wire.Statement{
			{Label: "update job", Text: "update job set address = 'Elm Street 1' where id = 1"},
			{Label: "update job", Text: "update job set lease = null where id = 1"},
			{Label: "update job", Text: "update job set address = 'O''Hara' where id = 23"},
		}, `  update_job: {contains: "update job set address ="}
  update_job_2: {contains: "update job set lease = null where id ="}
`},
		"constants beside parameters": {[]wire.Statement{
			{Label: "update job", Text: "update job set state = 'claimed' where id = $1"},
			{Label: "update job", Text: "update job set state = 'done' where id = $1"},
		}, `  update_job: {contains: "update job set state = 'claimed' where id = $1"}
  update_job_2: {contains: "update job set state = 'done' where id = $1"}
`},
	} {
		system := &scenario.System{}
		system.Databases.Entries = []yaml.Entry[scenario.Database]{{Name: "main"}}
		var sent []sentStatement
		for _, statement := range c.sent {
			sent = append(sent, sentStatement{"main", statement})
		}
		if got := eventsBlock(system, sent); got != "events:\n"+c.expected {
			t.Errorf("%s:\n%s\nexpected\n%s", what, got, c.expected)
		}
	}
}
