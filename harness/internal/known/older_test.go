package known

import (
	"os"
	"strings"
	"testing"
)

func TestAnOlderFileIsMigratedWhole(t *testing.T) {
	entries, problems := Read("testdata/older.known")
	want, err := os.ReadFile("testdata/migrated.known")
	if len(problems) > 0 || err != nil {
		t.Fatal(problems, err)
	}
	if got := format(entries); string(got) != string(want) {
		t.Errorf("got\n%s", got)
	}
}

func TestMigrated(t *testing.T) {
	for _, row := range [][2]string{
		{"killed: w, at commit of a: crash before the commit", "crash-before-commit: w, at commit of a"},
		{"killed: w, at commit of a: crash before the commit, possibly after the response", "crash-after-response: w, at commit of a"},
		{"crash: w, at commit of a: crash before the commit (2)", "crash-before-commit: w, at commit of a; 2"},
		{"deadlock: w, at insert a (2nd time): deadlock error", "deadlock: w, at insert a (2nd time)"},
		{"deployment: w, at insert a: SIGTERM, and no reply within the grace period", "deployment-in-flight: w, at insert a"},
		{"duplicate: duplicate delivery of every webhook", "duplicate-webhooks: webhooks"},
		{"second-worker: w, at POST /a: delay while a second worker runs", "running-worker-at-call: w, at POST /a"},
		{"second-worker: w, at insert a: delay while a second worker runs", "running-worker-at-write: w, at insert a"},
		{"keys-lost: connections to redis before step 2: loss of keys", "keys-lost-when-idle: connections to redis before step 2"},
		{"keys-lost: w, at get a:*: loss of keys", "keys-lost: w, at get a:*"},
		{
			"race: w, at select a: delay while the other side runs, on a second instance, with the sides swapped",
			"side-during-side-at-second-server: w, at select a; swapped",
		},
		{
			"race: w, at select a: delay while the other side runs, just before the timer at 5m",
			"side-during-side: w, at select a; timer at 5m",
		},
		{
			"killed: w, at update a: crash right after the commit, after w, at POST /pay: declined card",
			"crash-after-commit: w, at update a; after declined-call: w, at POST /pay",
		},
		{
			"duplicate: duplicate delivery of every webhook, after declined card at checkout",
			"duplicate-webhooks: webhooks; after declined-buyer: buyer",
		},
	} {
		older, present := row[0], row[1]
		if got := migrated(older); got != present {
			t.Errorf("%s: got %s", older, got)
		}
		if got := migrated(present); got != present {
			t.Errorf("%s is changed to %s", present, got)
		}
		if got := ParseFault(present).String(); got != present {
			t.Errorf("%s is parsed as %s", present, got)
		}
	}
}

func TestEachOlderRowIsReadAsItself(t *testing.T) {
	for _, row := range olderRows {
		if row.isAt != nil {
			continue
		}
		text, want := "w, at insert a: "+row.description, row.row+": w, at insert a"
		if row.point != "" {
			text, want = row.description, row.row+": "+row.point
		}
		for kind := range strings.FieldsSeq(row.kinds) {
			if got := migrated(kind + ": " + text); got != want {
				t.Errorf("%s: %s: got %s, want %s", kind, text, got, want)
			}
		}
	}
}
