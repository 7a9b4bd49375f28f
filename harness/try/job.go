package try

import (
	"regexp"
	"slices"
	"strings"
)

// job says how to give the worker something to do.
type job struct {
	sql          []string // statements that add it
	command      bool     // the program jobProgram adds it
	sendsRequest bool     // jobProgram sends a request to a worker, so the workers must start first
	seeded       bool     // the setup has added the job; after the job, a second worker of each program starts
}

// jobProgram and setupProgram are the programs in system.yaml that run --job and --setup.
const (
	jobProgram   = "job"
	setupProgram = "setup"
)

func (j job) isEmpty() bool { return len(j.sql) == 0 && !j.command }

// jobSQL matches SQL that can add a job.
var jobSQL = regexp.MustCompile(`(?is)^\s*(insert|select|update|with|call|copy|do|notify)\s`)

// parseJob reads a --job: SQL, or a command. The command's exit status is ignored, because a client such as curl fails
// if the worker crashes during the request.
func (t *trial) parseJob(text string) {
	if jobSQL.MatchString(text) {
		t.job.sql = append(t.job.sql, strings.TrimSpace(text))
		return
	}
	t.job.command = true
	t.system.programs = append(t.system.programs, program{name: jobProgram, command: text + " || true"})
}

// findJob finds out what the worker polls. If it is a table, the job is a new row in it. If it is a service, the fake's
// answer contains the job.
func (t *trial) findJob(first *observation) error {
	poll, service := first.polledCall()
	if poll != "" && first.getsWorkFrom(poll) {
		t.jobNoun = rowNoun(poll[strings.LastIndex(poll, "/")+1:])
		t.say("your worker looks for work with %s at %s", poll, t.loadedSystem().ServiceName(service))
		return nil
	}
	tables := tablesOf(first.columns)
	for _, table := range first.polledTables() {
		if job := first.jobFlagFor(table); job != "" {
			return needsInputf("your worker looks for work in %s. Give it something to do:\n  --job %s", table, job)
		}
		if !slices.Contains(tables, table) {
			continue
		}
		if t.beforeNoJobRun.complete && t.beforeNoJobRun.tables[table].Columns == nil {
			return needsInputf("your worker creates table %s only when it starts, so no row can be added before that.\n"+
				"Say which command creates the table: --setup 'COMMAND'", table)
		}
		hasRows := func(table string) bool { return len(first.tables[table].Rows) > 0 }
		t.jobTable, t.jobNoun = table, rowNoun(table)
		t.job.sql = insertStatements(first.columns, table, hasRows, first.wantedValues(table))
		t.say("your worker looks for work in table %s, so lostreply adds a row", table)
		return nil
	}
	if poll != "" {
		return needsInputf("your worker looks for work with %s at %s, but the fake has none. "+
			"Give an answer with some work:\n  --answer '%s={\"…\": […]}'",
			poll, t.loadedSystem().ServiceName(service), poll)
	}
	if t.system.redis {
		return needsInputf("your worker looks for work in Redis. Give a command that adds a job:  --job 'COMMAND'")
	}
	return needsInputf("lostreply saw no query that looks for work. Say how to add a job:\n" +
		"  --job \"insert into …\"    or a command:  --job 'curl -X POST http://worker/orders -d …'")
}

// queues lists libraries that keep jobs in their own tables, and the --job that adds one. NAME stands for a kind of job
// that the worker can do. `table` and `column` say where the library lists these kinds.
var queues = []struct{ schema, job, table, column string }{
	{"graphile_worker", `"select graphile_worker.add_job('NAME', '{}')"`, "graphile_worker._private_tasks", "identifier"},
	{"pgboss", `"insert into pgboss.job (name, data) values ('NAME', '{}')"`, "pgboss.queue", "name"},
	{"river_job", `'./enqueue.sh', a program of yours that inserts a job`, "", ""},
	{"gue_jobs", `'./enqueue.sh', a program of yours that inserts a job`, "", ""},
}

// jobFlagFor is the --job that adds a job to a table of a library; empty for any other table.
func (r *observation) jobFlagFor(table string) string {
	for _, queue := range queues {
		if !strings.HasPrefix(strings.ReplaceAll(table, `"`, ""), queue.schema) {
			continue
		}
		for _, name := range valuesOf(r.tables[queue.table], queue.column) {
			if text, ok := name.(string); ok && !strings.HasPrefix(text, "_") { // "_" starts the library's own jobs
				return strings.Replace(queue.job, "NAME", text, 1)
			}
		}
		return queue.job
	}
	return ""
}
