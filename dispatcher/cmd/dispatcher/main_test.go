package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"lostreply/examples/systems/program/programtest"
	"lostreply/harness/postgrestest"
)

func TestMain(m *testing.M) { programtest.Main(m) }

// If a channel's queries lag, the worker queries again after the settle time before it resends.
func TestASettleTimeIsWaitedFor(t *testing.T) {
	url := postgrestest.Database(t, "../../schema.sql")
	sql := postgrestest.Connect(t, url)
	execute := func(statement string) {
		t.Helper()
		if _, err := sql.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	sends := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprintf(w, `{"ref": "task-1", "count": 0, "ids": []}`)
		} else if sends++; sends > 1 {
			fmt.Fprintf(w, `{"id": "m-1"}`)
		}
	}))
	defer server.Close()
	environment := []string{"DATABASE_URL=" + url, fmt.Sprintf(
		`CHANNELS=[{"channel": "slow", "mode": "QUERYABLE", "url": %q, "settle_seconds": 1800}]`, server.URL)}
	execute("INSERT INTO channel_pref (user_id, channel, address) VALUES ('u1', 'slow', 'a')")
	programtest.Run(t, environment, "", "create", "--user", "u1", "--event", "e1")
	for _, row := range []struct{ minutes, want string }{
		{"0", "action=SEND"}, {"1", "action=QUERY"}, {"28", "RESULT NOTHING"}, {"2", "action=QUERY"},
		{"1", "action=SEND"},
	} {
		execute(`UPDATE delivery_task SET next_attempt_at = next_attempt_at - interval '` + row.minutes + ` min'`)
		execute(`UPDATE delivery_attempt SET started_at = started_at - interval '` + row.minutes + ` min',
			finished_at = finished_at - interval '` + row.minutes + ` min'`)
		code, output, errors := programtest.Run(t, environment, "", "work", "--once")
		if code != 0 || !strings.Contains(output, row.want) {
			t.Errorf("%s minutes later: exit %d, %s%s; want %s", row.minutes, code, output, errors, row.want)
		}
	}
}

func TestTheCommandLine(t *testing.T) {
	database := "DATABASE_URL=postgres://127.0.0.1:1/none"
	push := "PUSH_URL=http://127.0.0.1:1"
	for _, row := range []struct {
		environment []string
		arguments   string
		want        string
		code        int
	}{
		{nil, "--help", "usage: dispatcher COMMAND", 0},
		{nil, "work --help", "usage: dispatcher work", 0},
		{nil, "", "a command is needed: create, resolve, work", 2},
		{nil, "deliver", `no command "deliver"`, 2},
		{nil, "work --onec", "not defined: -onec", 2},
		{nil, "work now", `unexpected argument "now"`, 2},
		{nil, "work --once --drain", "one of --once and --drain", 2},
		{nil, "work --once", "no channel has a URL", 2},
		{[]string{push}, "work --once", "DATABASE_URL is not set", 2},
		{[]string{push, database}, "work --once", "connect to the database", 1},
		{[]string{`CHANNELS=[{"chanel": "fax"}]`}, "work", `unknown field "chanel"`, 2},
		{[]string{database, `CHANNELS=[{"channel": "fax"}]`}, "work", "no URL of channel", 2},
		{[]string{database}, "create --event e", "no user", 2},
		{[]string{database}, "resolve --state SENT", "--task is needed", 2},
		{[]string{database}, "resolve --task 1 --state PENDING", "SENT or FAILED", 2},
	} {
		code, output, errors := programtest.Run(t, row.environment, "", strings.Fields(row.arguments)...)
		if code != row.code || !strings.Contains(output+errors, row.want) {
			t.Errorf("%s: exit %d, want %d\noutput %q\nerrors %q, want %q",
				row.arguments, code, row.code, output, errors, row.want)
		}
	}
}
