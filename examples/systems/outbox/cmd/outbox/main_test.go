package main

import (
	"strings"
	"testing"

	"lostreply/examples/systems/program/programtest"
	"lostreply/harness/postgrestest"
)

func TestMain(m *testing.M) { programtest.Main(m) }

func TestTheCommandLine(t *testing.T) {
	sender := "SENDER_URL=postgres://127.0.0.1:1/none"
	queue := "QUEUE_URL=postgres://127.0.0.1:1/none"
	receiver := "RECEIVER_URL=postgres://127.0.0.1:1/none"
	contracts := "SENDER_URL=" + postgrestest.Database(t, "../../schema/sender.sql")
	for _, row := range []struct {
		environment []string
		arguments   string
		want        string
		code        int
	}{
		{nil, "--help", "usage: outbox ROLE", 0},
		{nil, "publish --help", "usage: outbox publish", 0},
		{nil, "", "a command is needed", 2},
		{nil, "deliver", `no command "deliver"`, 2},
		{nil, "publish --once --drain", "one of --once and --drain", 2},
		{nil, "publish --once", "SENDER_URL is not set", 2},
		{[]string{sender}, "publish --once", "QUEUE_URL is not set", 2},
		{[]string{sender, queue}, "publish --once --timeout 0s", "timeout 0s must be above 0", 2},
		{[]string{queue, receiver}, "consume --max-failures 0", "at least 1 is needed", 2},
		{[]string{sender, queue}, "publish --once", "connect to the database", 1},
		{[]string{sender, queue, receiver}, "verify", "audit the sender", 1},
		{[]string{sender}, "accept --amount 25", "need ids", 2},
		{[]string{queue, receiver}, "conflict --msg M1", "--msg and --payload are needed", 2},
		{[]string{receiver}, "purge --retention -1s", "is below 0", 2},

		{[]string{contracts}, "accept --contract R1 --msg M1 --amount 25", "created=true", 0},
		{[]string{contracts}, "accept --contract R1 --msg M1 --amount 25.00", "created=false", 0},
		{[]string{contracts}, "accept --contract R1 --msg M1 --amount 26", "payload conflict", 3},
		{[]string{contracts}, "accept --contract R1 --msg M2 --amount 25", "payload conflict", 3},
		{[]string{contracts}, "accept --contract R2 --msg M2 --amount 0", "contract_amount_check", 1},
		{[]string{contracts}, "accept --contract R2 --msg M2 --amount NaN", "contract_amount_check", 1},
	} {
		code, output, errors := programtest.Run(t, row.environment, "", strings.Fields(row.arguments)...)
		if code != row.code || !strings.Contains(output+errors, row.want) {
			t.Errorf("%s: exit %d, want %d\noutput %q\nerrors %q, want %q",
				row.arguments, code, row.code, output, errors, row.want)
		}
	}
}
