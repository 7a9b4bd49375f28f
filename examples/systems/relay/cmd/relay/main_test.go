package main

import (
	"strings"
	"testing"

	"lostreply/examples/systems/program/programtest"
)

func TestMain(m *testing.M) { programtest.Main(m) }

func TestTheCommandLine(t *testing.T) {
	const conf = "--conf=../../conf"
	queue := "DATABASE_URL=postgres://127.0.0.1:1/none"
	sink := "SINK_URL=http://127.0.0.1:1"
	for _, row := range []struct {
		environment []string
		arguments   string
		want        string
		code        int
	}{
		{nil, "--help", "usage: relay COMMAND", 0},
		{nil, "run --help", "usage: relay run", 0},
		{nil, "", "a command is needed", 64},
		{nil, "sent", `no command "sent"`, 64},
		{nil, "push", "--conf is needed", 64},
		{nil, "run --once --drain " + conf, "one of --once and --drain", 64},
		{nil, "push " + conf, "[FATAL] contract topology.env: NOTIFYD_QUEUE_URL_IN", 3},
		{[]string{queue}, "run " + conf, "[FATAL] contract topology.env: NOTIFYD_SINK_URL_IN", 3},
		{[]string{queue, "SINK_URL=sink"}, "run " + conf, "is none", 64},
		{[]string{queue, sink}, "run --redelivery 10s " + conf, "must be longer than", 64},
		{[]string{queue, sink}, "run --once " + conf, "connect to the database", 1},
		{[]string{queue}, "push --events none.jsonl " + conf, "read the events", 1},
		{[]string{queue}, "report " + conf, "--report is needed", 64},
		{nil, "health " + conf, "--report is needed", 64},
		{[]string{queue}, "resolve --item t1-1 " + conf, "--item and --note are needed", 64},
	} {
		code, output, errors := programtest.Run(t, row.environment, "", strings.Fields(row.arguments)...)
		if code != row.code || !strings.Contains(output+errors, row.want) {
			t.Errorf("%s: exit %d, want %d\noutput %q\nerrors %q, want %q",
				row.arguments, code, row.code, output, errors, row.want)
		}
	}
}
