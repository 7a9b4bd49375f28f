package draft

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/try/plan"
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
  api:
    host: api.example
    calls:
      notify: {post: /notify}
      book: {post: /book, key: Idempotency-Key}
      guess: {post: /guess, key: any}
      store: {put: /store}
      status: {get: /status}
programs:
  worker: {command: [work]}
jobs:
  job: {database: main, sql: "insert into orders (cents) values (4900)"}
  order: {command: order}
  pay: {command: pay, after: order}
`

// newJob returns a job that inserts an order of 4900 cents. Its one secret is "hunter".
func newJob(t *testing.T) Job {
	t.Helper()
	loaded, err := scenario.LoadDraft(t.TempDir(), []byte(system))
	if err != nil {
		t.Fatal(err)
	}
	job := plan.NewJob(plan.Unnamed, scenario.Job{}, []string{"worker"})
	job.SQL[0] = "insert into orders (cents) values (4900)"
	return Job{Job: job, System: loaded, Parameterize: strings.NewReplacer("hunter", "${env.SECRET}").Replace}
}

// runOf returns a run in which the worker does something. An account and a submitted order exist before it starts.
func runOf(do func(*worker)) history.History {
	b := historytest.New()
	b.Seed("accounts", 1, fields{"cents": 5, "plan": "free", "active": false, "seen": "2030-03-01"})
	b.Insert("orders", 1, fields{"status": "new", "cents": 4900, "attempts": 0})
	if w := b.Start("worker"); do != nil {
		do(w)
	}
	return b.History()
}

// section returns the indented lines that follow a line of the text, without their indentation.
func section(text, heading string) (lines []string) {
	_, rest, _ := strings.Cut(text, heading+"\n")
	for line := range strings.Lines(rest) {
		content, isIndented := strings.CutPrefix(line, "  ")
		if !isIndented {
			break
		}
		lines = append(lines, strings.TrimSpace(content))
	}
	return lines
}

func load(t *testing.T, j Job, text string) error {
	_, err := scenario.LoadText(step.All(), filepath.Join(t.TempDir(), "draft.yaml"), []byte(text), j.System)
	return err
}

func TestChecks(t *testing.T) {
	const (
		nothing = "# - check: {file: out.txt, count: 1}"
		noKey   = " # it has no idempotency key, so a crash can repeat it. Write max to allow loss instead"

		isUpdated = `- check: {title: accounts is updated, of: changes, never: "select count(*) as updated from changes ` +
			`where name = 'accounts' and action = 'update' having updated < 1"} ` +
			"# its new values are no states or amounts, so say which ones matter"
	)
	calls := func(name string, keys ...string) func(*worker) {
		return func(w *worker) {
			for _, key := range keys {
				w.Call(name, key, nil)
			}
		}
	}
	updates := func(table string, changes ...fields) func(*worker) {
		return func(w *worker) {
			for _, each := range changes {
				w.Update(table, 1, each)
			}
		}
	}
	for name, c := range map[string]struct {
		// The programs do run with the job, start without one, and restart at their second start.
		run, start, restart func(*worker)
		want                []string
	}{
		"nothing happens": {want: []string{nothing}},

		"each payment counts, but not its replay": {
			run:  calls("stripe.pay", "a", "a", "b"),
			want: []string{"- check: {journal: stripe.pay, count: {effects: 2}}"},
		},
		"a call with a key": {
			run:  calls("api.book", "a"),
			want: []string{"- check: {journal: api.book, count: {effects: 1}}"},
		},
		"a call that takes a key, but has none": {
			run:  calls("api.guess", ""),
			want: []string{"- check: {journal: api.guess, count: {effects: {min: 1}}}" + noKey},
		},
		"a call without a key": {
			run:  calls("api.notify", ""),
			want: []string{"- check: {journal: api.notify, count: {effects: {min: 1}}}" + noKey},
		},
		"a PUT": {
			run:  calls("api.store", ""),
			want: []string{"- check: {journal: api.store, count: {effects: {min: 1}}} # a repeated PUT is harmless"},
		},
		"a product in a catalog": {
			run: calls("stripe.product", "a"),
			want: []string{
				"- check: {journal: stripe.product, count: {effects: {min: 1}}} " +
					"# no money moves, so a spare one is harmless",
			},
		},
		"a read":             {run: calls("api.status", ""), want: []string{nothing}},
		"an undeclared call": {run: calls("api.other", ""), want: []string{nothing}},
		"several recipients": {
			run: func(w *worker) {
				w.Call("api.notify", "", nil).Call.Ref = "ann"
				w.Call("api.notify", "", nil).Call.Ref = "bob"
			},
			want: []string{
				"- check: {journal: api.notify, count: {effects: {min: 2}}}" + noKey,
				`- check: {title: api.notify reaches all 2, of: calls, never: "select count(distinct ref) as reached ` +
					`from calls where call = 'api.notify' and effect having reached < 2"} ` +
					"# a duplicate must not hide a loss",
			},
		},

		"only the last state": {
			run:  updates("orders", fields{"status": "paying"}, fields{"status": "paid"}),
			want: []string{"- check: {effects: main.orders, with: {status: paid}, count: 1}"},
		},
		"a state that ends as it began": {
			run:  updates("accounts", fields{"plan": "team"}, fields{"plan": "free"}),
			want: []string{"- check: {effects: main.accounts, with: {plan: free}, count: 1}"},
		},
		"a value that is no state": {run: updates("accounts", fields{"plan": "pbkdf2$x81"}), want: []string{isUpdated}},
		"a deleted row": {
			run: func(w *worker) { w.Delete("orders", 1) },
			want: []string{`- check: {title: orders loses its rows, of: changes, never: "select count(*) as deleted from changes ` +
				`where name = 'orders' and action = 'delete' having deleted < 1"}`},
		},
		"an unpaid checkout session": {
			run:  calls("stripe.checkout", "a"),
			want: []string{"- check: {journal: stripe.checkout, count: {effects: {min: 1}}} # no money moves, so a spare one is harmless"},
		},
		"a flag and a balance, but no date": {
			run:  updates("accounts", fields{"active": true, "cents": 6, "seen": "2030-03-04"}),
			want: []string{`- check: {effects: main.accounts, with: {active: "true", cents: "6"}, count: 1}`},
		},
		"a small step in a new row": {
			run: updates("orders", fields{"attempts": 1}),
			want: []string{
				`# - check: {effects: main.orders, with: {attempts: "1"}, count: 1} ` +
					"# enable this, unless it counts attempts",
			},
		},
		"a large step in a new row": {
			run:  updates("orders", fields{"cents": 4400}),
			want: []string{`- check: {effects: main.orders, with: {cents: "4400"}, count: 1}`},
		},
		"a secret": {run: updates("accounts", fields{"plan": "hunter"}), want: []string{isUpdated}},
		"new rows, with the job's amount and a status, but no code": {
			run: func(w *worker) {
				w.Insert("ledger", 1, fields{"cents": 4900, "fee": 30, "state": "booked", "code": "abc"})
				w.Insert("ledger", 2, fields{"cents": 4900, "fee": 30, "state": "booked", "code": "xyz"})
			},
			want: []string{
				`- check: {effects: main.ledger, with: {cents: "4900", state: booked}, count: 2}`,
				"- check: {effects: main.ledger, count: 2} # if this is a log, allow more: {min: 2}",
			},
		},
		"a row that is deleted again": {
			run: func(w *worker) {
				w.Insert("locks", 1, fields{"state": "held"})
				w.Delete("locks", 1)
			},
			want: []string{nothing},
		},

		"messages that are left": {
			run: func(w *worker) { w.Redis("rpush", "mails", []string{"a", "b"}) },
			want: []string{"- check: {effects: redis.mails, count: {min: 2}} " +
				"# a crash can repeat a message, so its consumer must deduplicate"},
		},
		"a message that is consumed": {
			run: func(w *worker) {
				w.Redis("rpush", "mails", []string{"a"})
				w.Redis("lpop", "mails", nil)
			},
			want: []string{nothing},
		},

		"what happens without the job too": {
			run: calls("api.book", "a"), start: calls("api.book", "a"), want: []string{nothing},
		},
		"what each start changes too": {
			run: calls("api.book", "a", "b"), start: calls("api.book", "a"), restart: calls("api.book", "c"),
			want: []string{
				"# - check: {journal: api.book, count: {effects: 2}} # your programs also change this without a job",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			j := newJob(t)
			j.Run, j.Submitted = runOf(c.run), map[string]int{historytest.Database: 1}
			j.Start, j.Restart = idleRunOf(c.start), idleRunOf(c.restart)
			text, hasCheck := Scenario(j, "draft")
			if diff := cmp.Diff(c.want, section(text, "expect:")); diff != "" {
				t.Error(diff)
			}
			if want := !strings.HasPrefix(c.want[0], "#"); hasCheck != want {
				t.Errorf("hasCheck is %t, want %t", hasCheck, want)
			}
			// A draft without a check must not be able to pass.
			if err := load(t, j, text); (err == nil) != hasCheck {
				t.Errorf("hasCheck is %t, and loading the draft gives: %v\n%s", hasCheck, err, text)
			}
		})
	}
}

// idleRunOf is like runOf, without a job.
func idleRunOf(do func(*worker)) history.History {
	b := historytest.New()
	if w := b.Start("worker"); do != nil {
		do(w)
	}
	return b.History()
}

func TestSteps(t *testing.T) {
	const start, submit = "- start: {program: worker}", "- submit: {job: job}"
	for name, c := range map[string]struct {
		change func(*Job)
		faults string
		want   []string
	}{
		"a row is there before its worker": {func(*Job) {}, "transient", []string{submit, start}},
		"a server is there before its client": {
			func(j *Job) { j.Requests = true }, "transient", []string{start, submit},
		},
		"a program that finds its work, once": {
			func(j *Job) { j.SQL[0], j.Once = "", true }, "transient", []string{"- run: {program: worker}"},
		},
		"a slow job": {
			func(j *Job) { j.IsSlow = true }, "transient", []string{submit, start, "- advance: {by: 16m}"},
		},
		"a guessed job": {
			func(j *Job) { j.Guessed, j.Database = "orders", "main" }, "transient",
			[]string{"- sql: {run: insert into orders (cents) values (4900)} # made-up values", start},
		},
		"a predecessor gets no faults": {
			func(j *Job) { j.Name, j.After = "pay", []plan.Job{{Name: "order", Command: "order", Requests: true}} },
			"{since: prepared}",
			[]string{
				start, "- submit: {job: order}", "- wait: {rest: true}", "- mark: {as: prepared}",
				"- submit: {job: pay}",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			j := newJob(t)
			j.Run = runOf(func(w *worker) { w.Call("stripe.pay", "a", nil) })
			c.change(&j)
			text, _ := Scenario(j, j.ScenarioName())
			if diff := cmp.Diff(c.want, section(text, "steps:")); diff != "" {
				t.Error(diff)
			}
			if !strings.Contains(text, "\nfaults: "+c.faults+" #") {
				t.Errorf("want faults: %s in\n%s", c.faults, text)
			}
			if err := load(t, j, text); err != nil {
				t.Errorf("%v\n%s", err, text)
			}
		})
	}
}
