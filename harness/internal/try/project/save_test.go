package project

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// dirWith returns a new directory whose system.yaml has the given keys, apart from its name.
func dirWith(t *testing.T, keys string) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, scenario.SystemFile), []byte("system: shop\n"+keys+"\n"), 0o644))
	return dir
}

const shop = `databases: {orders: {setup: [migrate]}}
services:
  rates: {host: rates.example, calls: {eur: {get: /eur, answer: {body: "49"}}}}
programs:
  migrate: {command: [sh, migrate.sh]}
  api: {command: [node, api.js], env: {MODE: test}}
  mailer: {command: [node, mailer.js]}
jobs:
  pay: {command: curl localhost/pay}
roles: {orders.tries: ignore}`

func TestWhatAFlagChanges(t *testing.T) {
	job := func(argument string) (f Flags) {
		f.Jobs, _ = ParseJobs([]string{argument})
		return f
	}
	programs := func(api string) Flags {
		return Flags{Programs: []Program{{Name: "mailer", Command: "node mailer.js"}, {Name: "api", Command: api}}}
	}
	for name, c := range map[string]struct {
		flags   Flags
		missing string // part of the lines to add or change
		canSave bool
	}{
		"no flag":            {Flags{}, "", true},
		"the same commands":  {programs("node api.js"), "", true},
		"the same setup":     {Flags{Setup: "sh migrate.sh"}, "", true},
		"the same job":       {job("pay: curl localhost/pay"), "", true},
		"the same response":  {Flags{Answers: map[string]string{"GET /eur": "49"}}, "", true},
		"a new job":          {job("refund after pay: curl localhost/refund"), "refund:", true},
		"a new response":     {Flags{Answers: map[string]string{"GET /usd": "53"}}, "GET /usd", true},
		"an ignored address": {Flags{Ignore: scenario.Places{{Host: "statsd"}}}, "ignore: statsd", true},
		"another command":    {programs("node api.js --old"), "env: {MODE: test}", false},
		"fewer programs":     {Flags{Programs: programs("").Programs[:1]}, "programs: mailer", false},
		"another setup":      {Flags{Setup: "sh seed.sh"}, "migrate: {command: [sh, seed.sh]", false},
		"another job":        {job("pay: curl localhost/buy"), "localhost/buy", false},
		"another response":   {Flags{Answers: map[string]string{"GET /eur": "50"}}, `body: "50"`, false},
		"a superuser":        {Flags{Superuser: true}, "superuser: true", false},
		"a sidecar":          {Flags{Sidecars: map[string]string{"localhost:9000": "./rest"}}, "sidecar: true", false},
	} {
		dir := dirWith(t, shop)
		t.Chdir(dir) // where its programs run
		s := openWith(t, dir, c.flags)
		if lines := s.MissingLines(); !strings.Contains(lines, c.missing) || (lines == "") != (c.missing == "") {
			t.Errorf("%s: want %q among the missing lines:\n%s", name, c.missing, lines)
		}
		if s.CanSaveTests() != c.canSave {
			t.Errorf("%s: a test can be saved: %t", name, !c.canSave)
		}
	}
}

func TestOnlySavedTestsUseARememberedJob(t *testing.T) {
	t.Setenv("SHOP_TOKEN", "dummy-4f9a77c2e1b0")
	dir := dirWith(t, shop)
	var f Flags
	f.Jobs, _ = ParseJobs([]string{"refund: curl localhost/refund/dummy-4f9a77c2e1b0"})
	s := openWith(t, dir, f)
	must(t, s.Dir.Save("refund", "", "scenario: refund"))
	must(t, s.SaveNeedsOfTests())

	next := openWith(t, dir, Flags{})
	must(t, next.SaveRoles(compare.Roles{"refunds": compare.Result}))
	if names := next.JobNames(); len(names) != 1 || len(next.ofSavedTests().Jobs.Entries) != 2 {
		t.Errorf("the next session tests %v, and saved tests know %v", names, yaml.Names(next.ofSavedTests().Jobs))
	}
	if state, _ := os.ReadFile(s.Dir.StateFile()); !strings.Contains(string(state), "/refund/${env.SHOP_TOKEN}") {
		t.Errorf("the job or its placeholder is lost:\n%s", state)
	}
	f.Jobs, _ = ParseJobs([]string{"refund: curl localhost/other"})
	if openWith(t, dir, f).CanSaveTests() {
		t.Error("a test of another job of that name would run the remembered one")
	}
}

func TestTheUsersFileWins(t *testing.T) {
	t.Parallel()
	dir := dirWith(t, shop)
	const state = "# mine\nroles:\n  orders.tries: result\n  log: ignore # for now\n"
	must(t, os.WriteFile(filepath.Join(dir, scenario.StateFile), []byte(state), 0o644))
	s := openWith(t, dir, Flags{})
	if roles := s.Knowledge().Declared; roles["orders.tries"] != compare.Ignore || roles["log"] != compare.Ignore {
		t.Errorf("the roles are %v", roles)
	}
	err := s.SaveRoles(compare.Roles{"orders.tries": compare.Result})
	if err == nil || !strings.Contains(err.Error(), "roles: {orders.tries: result}") {
		t.Errorf("an answer that would have no effect gives: %v", err)
	}
	must(t, s.SaveRoles(compare.Roles{"log": compare.Result}))
	if got, _ := os.ReadFile(s.Dir.StateFile()); string(got) != strings.Replace(state, "log: ignore", "log: result", 1) {
		t.Errorf("the state file is now:\n%s", got)
	}
}

func TestAFileThatAppearsDuringTheSessionIsKept(t *testing.T) {
	t.Parallel()
	s := openSystem(t, t.TempDir())
	must(t, os.WriteFile(s.Dir.SystemFile(), []byte("mine"), 0o644))
	err := s.CreateFile()
	if text, _ := os.ReadFile(s.Dir.SystemFile()); err == nil || string(text) != "mine" {
		t.Errorf("got %v, and the file has %q", err, text)
	}
}

func TestUnusedServicesAreFakedButNotListed(t *testing.T) {
	t.Parallel()
	s := openSystem(t, t.TempDir())
	must(t, s.CreateFile())
	text, _ := os.ReadFile(s.Dir.SystemFile())
	if _, isFaked := yaml.Get(s.Loaded().Services, "stripe"); !isFaked || strings.Contains(string(text), "stripe") {
		t.Errorf("Stripe is faked: %t, and the file is:\n%s", isFaked, text)
	}
	if next := openWith(t, s.Dir.path, Flags{}); next.Checksum() != s.Checksum() {
		t.Error("the next session could not reuse this one's runs")
	}
}
