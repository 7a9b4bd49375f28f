package project

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openSystem(t *testing.T, path string) *System {
	t.Helper()
	return openWith(t, path, Flags{Programs: []Program{{Name: "worker", Command: "true"}}})
}

func openWith(t *testing.T, path string, f Flags) *System {
	t.Helper()
	dir, err := OpenDir(path)
	must(t, err)
	s, err := Open(dir, f)
	must(t, err)
	return s
}

// withStub returns a system that has seen a POST to each path of an unknown host, and the text of its stub.
func withStub(t *testing.T, paths ...string) (*System, string) {
	t.Helper()
	s := openSystem(t, t.TempDir())
	for _, path := range paths {
		call := route.RefusedConnection{Host: "api.pay.example", Port: 443}
		call.Request = history.Command{Verb: "POST", Object: path}
		_, err := s.AddCalls(history.History{}, []route.RefusedConnection{call}, false, t.Logf)
		must(t, err)
	}
	_, err := s.Save()
	must(t, err)
	s.WriteServiceStubs(func(string) {})
	stub, err := os.ReadFile(s.Dir.serviceFile("pay"))
	must(t, err)
	return s, string(stub)
}

func TestAStubHasNoEffectAndNoSecret(t *testing.T) {
	t.Setenv("BOT_TOKEN", "dummy-4f9a77c2e1b0")
	s, stub := withStub(t, "/botdummy-4f9a77c2e1b0/send")
	if strings.Contains(stub, "dummy") || !strings.Contains(stub, `post: "/bot*/send"`) {
		t.Errorf("the stub is:\n%s", stub)
	}
	if next := openSystem(t, s.Dir.path); next.files.checksum != "" || len(next.unknownServices()) != 1 {
		t.Error("the stub counts as a description")
	}
	must(t, os.WriteFile(s.Dir.serviceFile("pay"), []byte("# mine"), 0o644))
	s.WriteServiceStubs(func(line string) { t.Error(line) })
	if text, _ := os.ReadFile(s.Dir.serviceFile("pay")); string(text) != "# mine" {
		t.Errorf("the edit became %q", text)
	}
}

func TestTheExamplesInAStubAreValid(t *testing.T) {
	t.Parallel()
	s, stub := withStub(t, "/charges")
	stub = stub[strings.Index(stub, "# host:"):]
	for _, want := range []scenario.Purpose{"", scenario.DoesCharge} {
		stub = regexp.MustCompile(`(?m)^( *)# `).ReplaceAllString(stub, "$1")
		must(t, os.WriteFile(s.Dir.serviceFile("pay"), []byte(stub), 0o644))
		if call, found := openSystem(t, s.Dir.path).Loaded().Call("pay.charges"); !found || call.Does != want {
			t.Errorf("the call does %q, want %q, with:\n%s", call.Does, want, stub)
		}
	}
	if page, _ := openSystem(t, s.Dir.path).Loaded().Call("pay.example_page"); !page.IsPage() {
		t.Errorf("there is no payment page in:\n%s", stub)
	}
}

func TestAServiceFileSupersedesGeneratedCalls(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"pay.mails", "pay.renamed", "renamed.mails"} {
		first, _ := withStub(t, "/mails")
		dir := first.Dir.path
		service, call, _ := strings.Cut(name, ".")
		file := "host: [api.pay.example, pay.example]\ncalls: {" + call + ": {post: /mails, does: send}}"
		must(t, os.WriteFile(first.Dir.serviceFile(service), []byte(file), 0o644))
		if first.requireSameServiceFiles() == nil {
			t.Error("an edit during `init` goes unnoticed")
		}
		ofScenarios, err := scenario.LoadSystem(dir)
		must(t, err)
		next := openSystem(t, dir)
		for i, system := range []*scenario.System{ofScenarios, next.Loaded()} {
			got, _ := yaml.Get(system.Services, service)
			if len(got.Host) != 2 || len(got.Calls.Entries) != 1 ||
				got.Calls.Entries[0].Value.Does != scenario.DoesSend {
				t.Errorf("%s in system %d has the hosts %v and the calls %v", name, i, got.Host, yaml.Names(got.Calls))
			}
		}
		if untested := next.unknownServices(); len(untested) > 0 {
			t.Errorf("%s: %s is still unknown", name, untested[0].Name)
		}
	}
}

func TestTheResponseInAServiceFileWins(t *testing.T) {
	t.Parallel()
	for inFile, want := range map[string]string{"": "old", ", answer: {body: new}": "new"} {
		dir := t.TempDir()
		must(t, os.Mkdir(filepath.Join(dir, scenario.ServicesFolder), 0o755))
		for name, text := range map[string]string{
			"system.yaml": "system: reader\nprograms: {worker: {command: [reader]}}\n" +
				`services: {blog: {host: blog.example, calls: {get: {get: "/{id}", answer: {body: old}}}}}`,
			"services/blog.yaml": "host: blog.example\ncalls: {feed: {get: /feed.xml" + inFile + "}}",
		} {
			must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
		}
		system, err := scenario.LoadSystem(dir)
		must(t, err)
		if call, _ := system.Call("blog.feed"); call.Answer == nil || call.Answer.Body.Data != want {
			t.Errorf("with %q in the file, the response is %+v, want %s", inFile, call.Answer, want)
		}
	}
}

func TestAGeneratedCallHidesNoDescribedOne(t *testing.T) {
	t.Parallel()
	first, _ := withStub(t, "/mails")
	const file = "host: api.pay.example\nkey: X-Key\ncalls: {mails: {post: /mails, with: {draft: false}, does: send}}"
	must(t, os.WriteFile(first.Dir.serviceFile("pay"), []byte(file), 0o644))
	s := openSystem(t, first.Dir.path)
	stray := func(path string) error {
		op := &history.Operation{To: "pay", Command: history.Command{Verb: "POST", Object: path}}
		op.Call = &history.Call{Kind: history.StrayCall}
		_, err := s.AddCalls(history.History{Operations: []*history.Operation{op}}, nil, false, t.Logf)
		return err
	}
	must(t, stray("/v2/mails"))
	if got, _ := yaml.Get(s.Loaded().Services, "pay"); strings.Join(yaml.Names(got.Calls), " ") != "mails_2 mails" {
		t.Errorf("the calls are %v", yaml.Names(got.Calls))
	}
	if call, _ := s.Loaded().Call("pay.mails_2"); call.Key == nil || call.Key.Header != "X-Key" {
		t.Errorf("the generated call has the key %+v, not the service's", call.Key)
	}
	if lines := s.UndescribedCalls(); len(lines) != 1 || !strings.Contains(lines[0], "of pay.mails_2 (") {
		t.Errorf("the call that the file lacks gives %q", lines)
	}
	if err := stray("/mails"); err == nil || !strings.Contains(err.Error(), "no call matches POST /mails") {
		t.Errorf("a request that fails the condition gives: %v", err)
	}
}
