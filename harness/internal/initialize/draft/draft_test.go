package draft

import (
	"errors"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

type (
	worker = historytest.Worker
	fields = historytest.Fields
)

const system = `system: shop
databases: {main: {}}
redis: {}
services:
  stripe: {}
  smtp: {}
  openai: {}
  api:
    host: api.example
    calls:
      notify: {post: /notify}
      book: {post: /book, key: Idempotency-Key}
      store: {put: /store}
      status: {get: /status}
programs:
  worker: {command: [work], host: worker}
webhooks: [localhost:3000/hook]
jobs:
  job: {database: main, sql: "insert into orders (cents) values (4900)"}
  order: {command: order}
  pay: {command: "pay ${n}"}
  invite: {command: "invite --token=$TOKEN_OF_THE_ADMINISTRATOR --email=user${n}@example.com"}
  remind: {database: main, sql: "insert into reminders values ('user${n}@example.com')"}
`

// newApplication returns an application whose one secret is "hunter", and whose further runs are not completed.
func newApplication(t *testing.T) Application {
	t.Helper()
	loaded, err := scenario.LoadDraft(t.TempDir(), []byte(system))
	if err != nil {
		t.Fatal(err)
	}
	return Application{
		System: loaded, Parameterize: strings.NewReplacer("hunter", "${env.SECRET}").Replace,
		Observe: func([]scenario.Step) (history.History, error) { return history.History{}, errors.New("no run") },
		Exists:  func(string) bool { return false },
	}
}

// newJob returns a job that inserts an order of 4900 cents.
func newJob(run history.History) Job {
	const sql = "insert into orders (cents) values (4900)"
	return Job{Name: scenario.UnnamedJob, Noun: "job", SQL: [2]string{sql, sql}, Programs: []string{"worker"}, Run: run}
}

// runOf returns a run in which the worker does something. An account and a submitted order exist before it starts.
func runOf(do func(*worker)) history.History {
	b := historytest.New()
	b.Seed("accounts", 1, fields{"cents": 5, "plan": "free", "active": false, "seen": "2030-03-01", "until": "2031-01-01"})
	b.Seed("members", 1, fields{"status": "active", "cents": 5})
	b.Insert("orders", 1, fields{"status": "new", "cents": 4900, "attempts": 0})
	b.Mark(submittedMark)
	if w := b.Start("worker"); do != nil {
		do(w)
	}
	b.Mark(endMark)
	return b.History()
}

// idleRunOf is like runOf, without a job.
func idleRunOf(do func(*worker)) history.History {
	b := historytest.New()
	b.Seed("accounts", 1, fields{"cents": 5, "plan": "free", "seen": "2030-03-01"})
	if w := b.Start("worker"); do != nil {
		do(w)
	}
	return b.History()
}

func searchOf(app Application, job Job) (text string, f *file) {
	f, _ = newDrafter(app, job).oneJob()
	return f.text(app, "draft"), f
}

func load(t *testing.T, app Application, text string) (*scenario.Scenario, error) {
	return scenario.LoadText(step.All(), filepath.Join(t.TempDir(), "draft.yaml"), []byte(text), app.System)
}

// summary returns a check on one line: its title if it is a query, and with # if it is disabled.
func summary(c check) string {
	line := c.Title
	if c.Never == "" {
		line = flow(c)
	}
	if c.IsDisabled {
		return "# " + line
	}
	return line
}

func makes(name string, keys ...string) func(*worker) {
	return func(w *worker) {
		for _, key := range keys {
			w.Call(name, key, nil)
		}
	}
}

func updates(table string, changes ...fields) func(*worker) {
	return func(w *worker) {
		for _, each := range changes {
			w.Update(table, 1, each)
		}
	}
}

func TestChecks(t *testing.T) {
	const isUpdated = "updates in accounts"
	for name, c := range map[string]struct {
		// The programs do run with the job, and repeat the second time if that is set. They do start without a job, and
		// restart at their second start.
		run, repeat, start, restart func(*worker)
		want                        []string
	}{
		"nothing happens": {},

		"each payment counts, but not its replay": {
			run: makes("stripe.pay", "a", "a", "b"), want: []string{"{journal: stripe.pay, count: {effects: 2}}"},
		},
		"a call with a key": {run: makes("api.book", "a"), want: []string{"{journal: api.book, count: {effects: 1}}"}},
		"a call that takes a key, but has none": {
			run:  makes("api.book", ""),
			want: []string{"{journal: api.book, count: {effects: {min: 1}}}", "api.book has no needless duplicate"},
		},
		"an unknown call with an amount and a currency": {
			run:  func(w *worker) { w.Call("api.notify", "", fields{"amount": 4900, "currency": "eur"}) },
			want: []string{"{journal: api.notify, count: {effects: 1}}"},
		},
		"an amount alone": {
			run:  func(w *worker) { w.Call("api.notify", "", fields{"amount": 4900, "unit": "all"}) },
			want: []string{"{journal: api.notify, count: {effects: {min: 1}}}", "api.notify has no needless duplicate"},
		},
		"a model may be asked again": {
			run: makes("openai.chat", ""), want: []string{"{journal: openai.chat, count: {effects: {min: 1}}}"},
		},
		"a PUT": {run: makes("api.store", ""), want: []string{"{journal: api.store, count: {effects: {min: 1}}}"}},
		"an unpaid checkout session": {
			run: makes("stripe.checkout", "a"), want: []string{"{journal: stripe.checkout, count: {effects: {min: 1}}}"},
		},
		"a session of the billing portal": {
			run: makes("stripe.portal", "a"), want: []string{"{journal: stripe.portal, count: {effects: {min: 1}}}"},
		},
		"a read":             {run: makes("api.status", "")},
		"an undeclared call": {run: makes("api.other", "")},
		"several recipients": {
			run: func(w *worker) {
				w.Call("api.notify", "", nil).Call.Ref = "ann"
				w.Call("api.notify", "", nil).Call.Ref = "bob"
			},
			want: []string{
				"{journal: api.notify, count: {effects: {min: 2}}}", "api.notify has no needless duplicate", "api.notify reaches everyone",
			},
		},
		"the same email twice counts once": {
			run: func(w *worker) {
				w.Call("smtp.send", "", fields{"to": "ann"})
				w.Call("smtp.send", "", fields{"to": "ann"})
			},
			want: []string{"{journal: smtp.send, count: {effects: {min: 1}}}", "smtp.send has no needless duplicate"},
		},

		"only the last state": {
			run:  updates("orders", fields{"status": "paying"}, fields{"status": "paid"}),
			want: []string{"{effects: main.orders, with: {status: paid}, count: 1}"},
		},
		"a state that ends as it began": {
			run:  updates("accounts", fields{"plan": "team"}, fields{"plan": "free"}),
			want: []string{"{effects: main.accounts, with: {plan: free}, count: 1}"},
		},
		"a value that is no state": {run: updates("accounts", fields{"plan": "pbkdf2$x81"}), want: []string{isUpdated}},
		"a secret":                 {run: updates("accounts", fields{"plan": "hunter"}), want: []string{isUpdated}},
		"a random word": {
			run: updates("accounts", fields{"plan": "xkqz"}), repeat: updates("accounts", fields{"plan": "bwfj"}),
			want: []string{isUpdated},
		},
		"a deleted row": {run: func(w *worker) { w.Delete("orders", 1) }, want: []string{"deletes in orders"}},
		"a flag and a balance, but not the time of the run": {
			run:  updates("accounts", fields{"active": true, "cents": 6, "seen": historytest.Epoch.Format("2006-01-02T15:04:05Z")}),
			want: []string{`{effects: main.accounts, with: {active: "true", cents: "6"}, count: 1}`},
		},
		"a term that is extended": {
			run: updates("accounts", fields{"until": "2031-02-01"}), want: []string{"days by which accounts.until moves"},
		},
		"the status that an existing row keeps": {
			run: func(w *worker) {
				w.Update("members", 1, fields{"cents": 6})
			},
			want: []string{
				`{effects: main.members, with: {cents: "6"}, count: 1}`, "{effects: main.members, with: {status: active}, count: 1}",
			},
		},
		"a small step in a new row": {
			run: updates("orders", fields{"attempts": 1}), want: []string{`# {effects: main.orders, with: {attempts: "1"}, count: 1}`},
		},
		"a large step in a new row": {
			run: updates("orders", fields{"cents": 4400}), want: []string{`{effects: main.orders, with: {cents: "4400"}, count: 1}`},
		},
		"new rows, with the job's amount and a status, but no code": {
			run: func(w *worker) {
				w.Insert("ledger", 1, fields{"cents": 4900, "fee": 30, "state": "booked", "code": "abc"})
				w.Insert("ledger", 2, fields{"cents": 4900, "fee": 30, "state": "booked", "code": "xyz"})
			},
			want: []string{
				`{effects: main.ledger, with: {cents: "4900", state: booked}, count: 2}`, "{effects: main.ledger, count: 2}",
			},
		},
		"a table's name decides nothing": {
			run:  func(w *worker) { w.Insert("audit_log", 1, fields{"text": "A payment"}) },
			want: []string{"{effects: main.audit_log, count: 1}"},
		},
		"a row that is deleted again": {run: func(w *worker) {
			w.Insert("locks", 1, fields{"state": "held"})
			w.Delete("locks", 1)
		}},

		"messages that are left": {
			run:  func(w *worker) { w.Redis("rpush", "mails", []string{"a", "b"}) },
			want: []string{"{effects: redis.mails, count: {min: 2}}"},
		},
		"a message that is consumed": {run: func(w *worker) {
			w.Redis("rpush", "mails", []string{"a"})
			w.Redis("lpop", "mails", nil)
		}},

		"what happens without the job too": {run: makes("api.book", "a"), start: makes("api.book", "a")},
		"what each start changes too": {
			run: makes("api.book", "a", "b"), start: makes("api.book", "a"), restart: makes("api.book", "c"),
			want: []string{"# {journal: api.book, count: {effects: 2}}"},
		},
		"a column that a timer changes too": {
			run: updates("accounts", fields{"cents": 6}), restart: updates("accounts", fields{"cents": 7}),
			want: []string{`# {effects: main.accounts, with: {cents: "6"}, count: 1}`},
		},
		"a timer that changes another column": {
			run: updates("accounts", fields{"cents": 6}), restart: updates("accounts", fields{"seen": "2030-03-02"}),
			want: []string{`{effects: main.accounts, with: {cents: "6"}, count: 1}`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			app := newApplication(t)
			app.Start, app.Restart = idleRunOf(c.start), idleRunOf(c.restart)
			if c.repeat != nil {
				app.Observe = func([]scenario.Step) (history.History, error) { return runOf(c.repeat), nil }
			}
			text, f := searchOf(app, newJob(runOf(c.run)))
			var got []string
			for _, each := range f.checks {
				got = append(got, summary(each))
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Error(diff)
			}
			// A draft without a check must not be able to pass.
			hasCheck := len(c.want) > 0 && !strings.HasPrefix(c.want[0], "#")
			if _, err := load(t, app, text); f.hasCheck() != hasCheck || (err == nil) != hasCheck {
				t.Errorf("hasCheck is %t, want %t. Loading the draft gives: %v\n%s", f.hasCheck(), hasCheck, err, text)
			}
		})
	}
}

func TestSteps(t *testing.T) {
	const start, submit = "start: {program: worker}", "submit: {job: job}"
	for name, c := range map[string]struct {
		change func(*Job)
		faults string
		want   []string
	}{
		"a row is there before its worker":    {func(*Job) {}, "transient", []string{submit, start}},
		"a server is there before its client": {func(j *Job) { j.Requests = true }, "transient", []string{start, submit}},
		"a program that finds its work, once": {
			func(j *Job) { j.SQL, j.Once = [2]string{}, true }, "transient", []string{"run: {program: worker}"},
		},
		"a slow job": {func(j *Job) { j.IsSlow = true }, "transient", []string{submit, start, "advance: {by: 16m}"}},
		"a guessed job": {
			func(j *Job) { j.Guessed, j.Database = "orders", "main" }, "transient",
			[]string{"sql: {run: insert into orders (cents) values (4900)} # made-up values", start},
		},
		"a predecessor gets no faults": {
			func(j *Job) { j.Name, j.After = "pay", []Job{{Name: "order", Command: "order", Requests: true}} },
			"{only: transient, since: prepared}",
			[]string{start, "submit: {job: order}", "wait: {rest: true}", "mark: {as: prepared}", "submit: {job: pay}"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			app, job := newApplication(t), newJob(runOf(makes("stripe.pay", "a")))
			c.change(&job)
			text, _ := searchOf(app, job)
			want := "faults: " + c.faults + "\nsteps:\n  - " + strings.Join(c.want, "\n  - ") + "\nexpect:\n"
			if !strings.Contains(text, want) {
				t.Errorf("want\n%sin\n%s", want, text)
			}
			if _, err := load(t, app, text); err != nil {
				t.Errorf("%v\n%s", err, text)
			}
		})
	}
}

func TestExistingScenariosCostNoRun(t *testing.T) {
	var runs atomic.Int32
	app, job := newApplication(t), newJob(runOf(makes("stripe.pay", "a")))
	app.Exists = func(string) bool { return true }
	app.Observe = func([]scenario.Step) (history.History, error) { runs.Add(1); return job.Run, nil }
	app.Progress = func(int, int) {}
	app.Save = func(d Draft) string {
		if !d.IsKept {
			t.Errorf("%s is not kept", d.Name)
		}
		return ""
	}
	All(app, []Job{job})
	if runs.Load() > 0 {
		t.Errorf("%d runs", runs.Load())
	}
}

func TestARejectedDraftGetsANote(t *testing.T) {
	app, job := newApplication(t), newJob(runOf(makes("stripe.pay", "a")))
	app.Progress = func(int, int) {}
	app.Exists = func(name string) bool { return name != "job-search" && name != "job-race" }
	app.Save = func(d Draft) string {
		if d.IsKept {
			return ""
		}
		return "it fails"
	}
	notes := strings.Join(All(app, []Job{job}), "\n")
	for _, want := range []string{"job-search is not drafted: it fails", "job-race is not drafted: when one side", "by hand"} {
		if !strings.Contains(notes, want) {
			t.Errorf("the notes lack %q:\n%s", want, notes)
		}
	}
}
