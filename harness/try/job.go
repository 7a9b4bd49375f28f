package try

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/fixture"
	"lostreply/harness/story"
)

// job says how to give the worker something to do.
type job struct {
	sql          []string // statements that add it
	command      bool     // the program jobProgram adds it
	sendsRequest bool     // this program sends a request to a worker, so the workers must run before it

	// seeded: the setup has added the job. When the job is done, a second worker of each program starts.
	seeded bool
}

// jobProgram and setupProgram are the programs in system.yaml that run --job and --setup.
const (
	jobProgram   = "job"
	setupProgram = "setup"
)

func (j job) isEmpty() bool { return len(j.sql) == 0 && !j.command }

// jobSQL matches SQL that can add a job.
var jobSQL = regexp.MustCompile(`(?is)^\s*(insert|select|update|with|call|copy|do|notify)\s`)

// parseJob reads a --job: SQL, or a command. A command may fail: a client does if the worker crashes during its
// request.
func (t *trial) parseJob(text string) {
	if jobSQL.MatchString(text) {
		t.job.sql = append(t.job.sql, strings.TrimSpace(text))
		return
	}
	t.job.command = true
	t.system.programs = append(t.system.programs, program{name: jobProgram, command: text + " || true"})
}

// findJob finds out where the worker looks for work. For a table, the job is a new row in it. A service gives the work
// by itself, so there is no job to add.
func (t *trial) findJob(quiet *run) error {
	poll, service := quiet.polledCall()
	if poll != "" && quiet.getsWorkFrom(poll) {
		t.unit = unitOf(poll[strings.LastIndex(poll, "/")+1:])
		t.say("your worker looks for work with %s at %s", poll, t.current().ServiceName(service))
		return nil
	}
	tables := tablesOf(quiet.columns)
	for _, table := range quiet.polledTables() {
		if job := quiet.jobFor(table); job != "" {
			return needsInputf("your worker looks for work in %s. Give it something to do:\n  --job %s", table, job)
		}
		if !slices.Contains(tables, table) {
			continue
		}
		if t.beforeQuiet.complete && t.beforeQuiet.tables[table].Columns == nil {
			return needsInputf("your worker creates table %s only when it starts, so no row can be added before that.\n"+
				"Say which command creates the table: --setup 'COMMAND'", table)
		}
		hasRows := func(table string) bool { return len(quiet.tables[table].Rows) > 0 }
		t.table, t.unit = table, unitOf(table)
		t.job.sql = insert(quiet.columns, table, hasRows, quiet.wantedValues(table))
		t.say("your worker looks for work in table %s, so lostreply adds a row", table)
		return nil
	}
	if poll != "" {
		return needsInputf("your worker looks for work with %s at %s, but the fake has none. Give an answer with some work:\n"+
			"  --answer '%s={\"…\": […]}'", poll, t.current().ServiceName(service), poll)
	}
	if t.system.redis {
		return needsInputf("your worker looks for work in Redis. Give a command that adds a job:  --job 'COMMAND'")
	}
	return needsInputf("lostreply saw no query that looks for work. Say how to add a job:\n" +
		"  --job \"insert into …\"    or a command:  --job 'curl -X POST http://worker/orders -d …'")
}

// polledCall returns the read that the workers repeated most, and its service. Both are empty if no read was repeated.
func (r *run) polledCall() (call, service string) {
	counts, most := map[string]int{}, 1
	for _, e := range r.result.History {
		if e.Kind != fault.Call || e.Phase != fault.Reply || !story.Reads(e.Label) || len(e.Names) == 0 {
			continue
		}
		if counts[e.Label]++; counts[e.Label] > most {
			most, call = counts[e.Label], e.Label
			service, _, _ = strings.Cut(e.Names[0], ".")
		}
	}
	return call, service
}

// getsWorkFrom reports whether the workers got work by polling with this call. If so, some action stopped while the
// polls continued. A heartbeat would recur between them.
func (r *run) getsWorkFrom(poll string) bool {
	pollsSince := map[string]int{} // by action: how many polls followed it
	for _, each := range pointsIn(r, &run{}) {
		pollsSince[each.label] = 0
	}
	for _, e := range r.result.History {
		if _, isAction := pollsSince[e.Label]; isAction {
			pollsSince[e.Label] = 0
		} else if e.Label == poll && e.Phase == fault.Reply {
			for label := range pollsSince {
				pollsSince[label]++
			}
		}
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(pollsSince)), func(count int) bool { return count > 1 })
}

// queues lists libraries that keep jobs in their own tables, and the --job that adds one. NAME stands for a kind of job
// that the worker can do. The library keeps these names in a column of a table.
var queues = []struct{ schema, job, table, column string }{
	{"graphile_worker", `"select graphile_worker.add_job('NAME', '{}')"`, "graphile_worker._private_tasks", "identifier"},
	{"pgboss", `"insert into pgboss.job (name, data) values ('NAME', '{}')"`, "pgboss.queue", "name"},
	{"river_job", `'./enqueue.sh', a program of yours that inserts a job`, "", ""},
	{"gue_jobs", `'./enqueue.sh', a program of yours that inserts a job`, "", ""},
}

// jobFor is the --job that adds a job to a table of a library; empty for any other table.
func (r *run) jobFor(table string) string {
	for _, queue := range queues {
		if !strings.HasPrefix(strings.ReplaceAll(table, `"`, ""), queue.schema) {
			continue
		}
		for _, name := range valuesOf(r.tables[queue.table], queue.column) {
			if text, ok := name.(string); ok && !strings.HasPrefix(text, "_") { // the library's own jobs have _
				return strings.Replace(queue.job, "NAME", text, 1)
			}
		}
		return queue.job
	}
	return ""
}

// wantedValues returns the values that a row must have for the worker to find it. They come from the statement that
// found nothing most often in this table.
func (r *run) wantedValues(table string) fixture.Conditions {
	most, label := 0, ""
	counts := map[string]int{}
	for _, e := range r.result.History {
		if namesTable(table, emptyPollTable(e)) {
			if counts[e.Label]++; counts[e.Label] > most {
				most, label = counts[e.Label], e.Label
			}
		}
	}
	return r.wants[label]
}
