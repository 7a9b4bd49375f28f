package try

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/store"
)

// job says which workers there are, and how they get something to do.
type job struct {
	name string // see ParseJobs
	noun string // what messages call it: order, letter, job, run

	sql      [store.Twin]string // the statements that add the first job, the second, and for a guess the twin of the first
	database string             // where they run
	command  string             // see programOfJob
	requests bool               // that program is a client or a test of the workers, so they must start first
	guessed  string             // the table for which lostreply has made up the statements
	// steps are those of the user's scenario. They replace all of the above, and start the workers too.
	steps []scenario.Step

	workers []*step.Start // each starts one worker that is under test, and that is started again if it ends
	servers []string      // programs that listen on a port
	senders []string      // programs that add the job
	once    bool          // each run of the workers is a job of its own

	takesOneAtATime bool // see trial.takesOneAtATime
}

// jobProgram is the worker that runs the command of a job, and setupProgram the program that runs --setup.
const (
	jobProgram   = "job"
	setupProgram = "setup"
)

// jobNumber stands for the number of the job in --job.
const jobNumber = "${n}"

// jobSQL matches a --job that is SQL, and no command.
var jobSQL = regexp.MustCompile(`(?is)^\s*(insert|replace|select|update|with|call|copy|do|notify)\s`)

func newJob(o Options, name string) (job, error) {
	if o.Scenario != nil {
		return jobOf(o.Scenario)
	}
	j := job{name: name, noun: "job", database: mainDatabase}
	var statements, commands []string
	parts, _ := o.Jobs.Get(name)
	for _, each := range parts {
		if jobSQL.MatchString(each) {
			statements = append(statements, strings.TrimRight(strings.TrimSpace(each), ";"))
		} else {
			commands, j.senders = append(commands, each), []string{programOfJob(name)}
		}
	}
	for i := range j.sql[:2] {
		j.sql[i] = strings.ReplaceAll(strings.Join(statements, "; "), jobNumber, strconv.Itoa(i+1))
	}
	j.command = strings.Join(commands, "; ")
	for _, each := range o.Programs {
		j.workers = append(j.workers, &step.Start{Program: text(each.Name)})
	}
	return j, nil
}

// jobOf takes the steps of a scenario as the job. Checks are left out. No step waits for something particular, because
// a fault may keep that from happening: each waits for rest instead.
func jobOf(s *scenario.Scenario) (job, error) {
	j, w, names := job{noun: "job", database: mainDatabase}, &script{}, map[string]int{}
	for _, each := range s.Steps {
		switch each.Kind {
		case "check", "note":
		case "sql", "advance":
			w.add(each.Kind, each.Action)
		case "send":
			send := *each.Action.(*step.Send)
			send.As, send.Replies = yaml.Text{}, nil
			w.add(each.Kind, &send)
		case "wait", "await":
			w.rest()
		case "start", "run":
			start := step.StartOf(each.Action)
			for _, name := range start.As.Or(start.Program).Values() {
				if names[name]++; names[name] > 1 { // a breakpoint must know how often its worker was started
					name = fmt.Sprintf("%s-run-%d", name, names[name])
				}
				worker := &step.Start{Program: start.Program, As: scenario.Names{text(name)}, Args: start.Args}
				if each.Kind == "run" { // its next run does what is left
					j.workers = slices.DeleteFunc(j.workers, func(other *step.Start) bool { return sameCommand(other, worker) })
				}
				j.workers = append(j.workers, worker)
				w.add("start", worker)
			}
			if each.Kind == "run" {
				w.rest()
			}
		default:
			return job{}, fmt.Errorf("%s: try takes a scenario without faults, and adds them itself: leave %s out",
				each.At, each.Kind)
		}
	}
	if j.steps = w.steps; len(j.workers) == 0 {
		return job{}, fmt.Errorf("%s starts no worker", s.File)
	}
	return j, nil
}

// arrange says how the workers start, once it is known which of them are servers and whether the job is their client.
func (t *trial) arrange(servers []string) {
	if t.job.servers = servers; t.Scenario != nil {
		return
	}
	t.job.workers = serversFirst(t.job.workers, servers)
	for _, worker := range t.job.workers {
		// For the sake of another job, it may be ready only when it listens. By then it may have begun this one.
		worker.Early = t.Jobs.Len() > 1 && !t.job.requests
	}
}

func sameCommand(a, b *step.Start) bool {
	return a.Program.Value == b.Program.Value && yaml.Print(yaml.Encode(a.Args)) == yaml.Print(yaml.Encode(b.Args))
}

func nameOf(start *step.Start) string { return start.As.Or(start.Program)[0].Value }

func text(value string) yaml.Text { return yaml.Text{Value: value} }

// isAdded reports whether a run can be made with and without the job. Otherwise the workers have their work anyway.
func (j job) isAdded() bool { return j.sql[0] != "" || j.command != "" }

// isMarked reports whether a second job is another one, and not the same again.
func (j job) isMarked() bool {
	return j.guessed != "" || j.sql[0] != j.sql[1] || strings.Contains(j.command, jobNumber)
}

// marks returns the words that only the first job has.
func (j job) marks() []string {
	wordsOf := func(n int) []string {
		return judge.WordsOf(j.sql[n-1] + " " + strings.ReplaceAll(j.command, jobNumber, strconv.Itoa(n)))
	}
	return slices.DeleteFunc(wordsOf(1), func(word string) bool {
		return len(word) < 2 || slices.Contains(wordsOf(2), word) // a single character may be anywhere by chance
	})
}

// textIn returns all that the job says in a run: its SQL, its command and its requests.
func (j job) textIn(h history.History) string {
	texts := []string{j.sql[0], strings.ReplaceAll(j.command, jobNumber, "1")}
	for _, each := range h.Steps {
		if each.Kind == "sql" || each.Kind == "send" {
			texts = append(texts, each.Text)
		}
	}
	for _, op := range h.Operations {
		if op.Sent != nil {
			texts = append(texts, op.Object, op.Sent.Body)
		}
	}
	return strings.Join(texts, " ")
}

// withoutSenders returns the job with these programs as senders, and no longer as workers.
func (j job) withoutSenders(programs []string) job {
	j.senders = programs
	j.workers = slices.DeleteFunc(slices.Clone(j.workers), func(worker *step.Start) bool {
		return slices.Contains(programs, worker.Program.Value)
	})
	return j
}

// poll is a request with which the workers may look for work.
type poll struct {
	store, object string
	empty         bool // it found nothing
	count         int
	first, last   time.Duration
}

func (p poll) isRepeated() bool { return p.last-p.first > step.FirstStretch }

// pollsOf returns what the workers ask for when they have no job: first what finds nothing, then the most frequent.
// What they read only at their start counts only if they repeat nothing, as a worker does that waits for a NOTIFY.
func pollsOf(restart history.History) []poll {
	var polls []poll
	for _, op := range restart.Operations {
		if op.Kind != history.Query || !op.Replied() || op.Reply.ErrorCode != "" || !op.Reply.Idle && op.MayChange() {
			continue
		}
		for _, command := range op.Commands() {
			for _, object := range append([]string{command.Object}, op.Writes...) {
				at := slices.IndexFunc(polls, func(p poll) bool { return p.object == object && p.store == op.To })
				if at < 0 {
					at, polls = len(polls), append(polls, poll{store: op.To, object: object, first: op.Request.Time})
				}
				if (op.Reply.Idle || len(op.Writes) > 0) && !polls[at].empty {
					polls[at].empty, polls[at].count = true, 0
				}
				polls[at].count++
				polls[at].last = op.Request.Time
			}
		}
	}
	polls = slices.DeleteFunc(polls, func(p poll) bool { return p.object == "" })
	if slices.ContainsFunc(polls, poll.isRepeated) {
		polls = slices.DeleteFunc(polls, func(p poll) bool { return !p.isRepeated() })
	}
	slices.SortStableFunc(polls, func(a, b poll) int {
		return cmp.Or(compareBools(!a.empty, !b.empty), b.count-a.count)
	})
	return polls
}

// compareBools puts false first.
func compareBools(a, b bool) int {
	return slices.Index([]bool{false, true}, a) - slices.Index([]bool{false, true}, b)
}

// libraryJobs has the --job for libraries that keep jobs in tables of their own, by the start of the table's name. A
// row that lostreply makes up would name no task that the worker knows.
var libraryJobs = map[string]string{
	"graphile_worker": `"select graphile_worker.add_job('TASK', '{}')"`,
	"pgboss":          `"insert into pgboss.job (name, data) values ('QUEUE', '{}')"`,
	"river_":          `'./enqueue.sh', a program of yours that inserts a job`,
	"gue_jobs":        `'./enqueue.sh', a program of yours that inserts a job`,
}

// libraryJob returns the --job for a table of a library; empty for any other table.
func libraryJob(table string) string {
	for prefix, flag := range libraryJobs {
		if strings.HasPrefix(table, prefix) {
			return flag
		}
	}
	return ""
}

// rowNoun is the noun for a row of a table. ORMs have tables "Order" or "public.orders".
func rowNoun(table string) string {
	return strings.ToLower(strings.TrimSuffix(table[strings.LastIndex(table, ".")+1:], "s"))
}
