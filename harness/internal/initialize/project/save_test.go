package project

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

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
  pay: {command: curl localhost/pay}`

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
	}{
		"no flag":            {Flags{}, ""},
		"the same commands":  {programs("node api.js"), ""},
		"the same setup":     {Flags{Setup: "sh migrate.sh"}, ""},
		"the same job":       {job("pay: curl localhost/pay"), ""},
		"the same response":  {Flags{Answers: map[string]string{"GET /eur": "49"}}, ""},
		"a new job":          {job("refund after pay: curl localhost/refund"), "refund:"},
		"an ignored address": {Flags{Ignore: scenario.Places{{Host: "statsd"}}}, "ignore: statsd"},
		"another command":    {programs("node api.js --old"), "env: {MODE: test}"},
		"fewer programs":     {Flags{Programs: programs("").Programs[:1]}, ""},
		"another setup":      {Flags{Setup: "sh seed.sh"}, "migrate: {command: [sh, seed.sh]"},
		"another job":        {job("pay: curl localhost/buy"), "localhost/buy"},
		"another response":   {Flags{Answers: map[string]string{"GET /eur": "50"}}, `body: "50"`},
		"a superuser":        {Flags{Superuser: true}, "superuser: true"},
		"a sidecar":          {Flags{Sidecars: map[string]string{"localhost:9000": "./rest"}}, "sidecar: true"},
	} {
		dir := dirWith(t, shop)
		t.Chdir(dir) // where its programs run
		s := openWith(t, dir, c.flags)
		if lines := s.missingLines(s.declared()); !strings.Contains(lines, c.missing) || (lines == "") != (c.missing == "") {
			t.Errorf("%s: want %q among the missing lines:\n%s", name, c.missing, lines)
		}
	}
}

func TestAFileThatAppearsMeanwhileIsKept(t *testing.T) {
	t.Parallel()
	s := openSystem(t, t.TempDir())
	must(t, os.WriteFile(s.Dir.SystemFile(), []byte("mine"), 0o644))
	_, err := s.Save()
	if text, _ := os.ReadFile(s.Dir.SystemFile()); err == nil || string(text) != "mine" {
		t.Errorf("got %v, and the file has %q", err, text)
	}
}

func TestUnusedServicesAreFakedButNotListed(t *testing.T) {
	t.Parallel()
	s := openSystem(t, t.TempDir())
	_, err := s.Save()
	must(t, err)
	text, _ := os.ReadFile(s.Dir.SystemFile())
	if _, isFaked := yaml.Get(s.Loaded().Services, "stripe"); !isFaked || strings.Contains(string(text), "stripe") {
		t.Errorf("Stripe is faked: %t, and the file is:\n%s", isFaked, text)
	}
	_, err = openWith(t, s.Dir.path, Flags{}).Save()
	must(t, err)
}

func TestOnlyAnUneditedFileIsUpdated(t *testing.T) {
	t.Parallel()
	s := openSystem(t, t.TempDir())
	saveWith := func(host string) (string, error) {
		must(t, s.AddIgnored(scenario.Places{{Host: host}}))
		_, err := s.Save()
		text, _ := os.ReadFile(s.Dir.SystemFile())
		return string(text), err
	}
	_, err := saveWith("statsd")
	must(t, err)
	text, err := saveWith("sentry")
	if err != nil || !strings.Contains(text, "sentry") {
		t.Fatalf("got %v, and the file is:\n%s", err, text)
	}
	edited := text + "# mine\n"
	must(t, os.WriteFile(s.Dir.SystemFile(), []byte(edited), 0o644))
	if text, err := saveWith("sentry"); err != nil || text != edited {
		t.Errorf("nothing is new, but got %v, and the file is:\n%s", err, text)
	}
	if text, err := saveWith("jaeger"); err == nil || !strings.Contains(err.Error(), "jaeger") || text != edited {
		t.Errorf("want the missing line as an error, but got %v, and the file is:\n%s", err, text)
	}
}
