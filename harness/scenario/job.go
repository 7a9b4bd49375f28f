package scenario

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Job is a unit of work that the programs process, such as an order. The step `submit` submits it.
type Job struct {
	At       yaml.Position       `key:"-"`
	After    yaml.Text           `key:"after" doc:"The job that must be done before this one. The drafts of init submit it first."`
	SQL      string              `key:"sql" doc:"Statements that submit it. ${n} is the job's number: 1, or 2 for a second, distinct job."`
	Database yaml.Text           `key:"database" doc:"The database of sql. Default: the only one."`
	Command  yaml.Text           `key:"command" doc:"A shell command that submits it, after sql. It can use ${n} too."`
	Service  yaml.Text           `key:"service" doc:"The Compose service in whose image the command runs."`
	Folder   yaml.Text           `key:"folder" doc:"The command's working directory. Default: this file's directory."`
	Env      yaml.Map[yaml.Text] `key:"env" doc:"More environment variables for the command."`
	Works    bool                `key:"works" doc:"The command does the work itself, like a cron job. Otherwise it is a client, whose HTTP requests lostreply retries."`

	ExpectFailure Strings `key:"expect_failure" doc:"For init, the failure states that the job is meant to save, such as texts.status=failed."`
}

// UnnamedJob is the name of a job that the command line does not name.
const UnnamedJob = "job"

// JobNumber is the placeholder in a job that is replaced with 1 for the first job and 2 for the second.
const JobNumber = "${n}"

// JobArgument replaces JobNumber in the command of a job's program: the job `pay ${n}` runs `pay ${args.n}`.
const JobArgument = "${args.n}"

// jobResends is the maximum number of retries of a job's request. They take over an hour, because a job that fails starts
// again with new requests.
const jobResends = 7

// ProgramOfJob returns the name of the program that the loader adds for a job's command, such as "job_pay".
func ProgramOfJob(name string) string {
	if name == UnnamedJob {
		return UnnamedJob
	}
	return UnnamedJob + "_" + name
}

// Statements returns the SQL that submits the job with the number n, from 1.
func (j Job) Statements(n int) string { return strings.ReplaceAll(j.SQL, JobNumber, strconv.Itoa(n)) }

// simpleCommand matches a command that needs no shell.
var simpleCommand = regexp.MustCompile(`^[\w@%+:,./-]+( +[\w@%+=:,./-]+)*$`)

// CommandOf converts a command line to the value of Program.Command, with `sh -c` if it needs a shell.
func CommandOf(line string) (command []yaml.Text) {
	words := []string{"sh", "-c", line}
	if simpleCommand.MatchString(line) {
		words = strings.Fields(line)
	}
	for _, word := range words {
		command = append(command, yaml.Text{Value: word})
	}
	return command
}

// program returns the program that runs the job's command. Its argument n is the job's number.
func (j Job) program() Program {
	program := Program{At: j.At, Service: j.Service, Folder: j.Folder, Env: j.Env}
	program.Command = CommandOf(strings.ReplaceAll(j.Command.Value, JobNumber, JobArgument))
	for i := range program.Command {
		program.Command[i].At = j.Command.At
	}
	if strings.Contains(j.Command.Value, JobNumber) {
		yaml.Set(&program.Args, "n", Argument{Type: "integer", Default: &yaml.Value{Data: int64(1)}})
	}
	if !j.Works {
		program.Resends = new(jobResends)
	}
	return program
}

// addJobPrograms adds a program for each job that has a command.
func (s *System) addJobPrograms(problems *problemList) {
	for _, entry := range s.Jobs.Entries {
		name := ProgramOfJob(entry.Name)
		switch {
		case entry.Value.Command.Value == "":
		case slices.Contains(yaml.Names(s.Programs), name):
			problems.addf(entry.At, "the command of job %s runs as the program %s: rename your program of that name",
				entry.Name, name)
		default:
			program := yaml.Entry[Program]{Name: name, At: entry.At, Value: entry.Value.program()}
			s.Programs.Entries = append(s.Programs.Entries, program)
		}
	}
}

func validateJob(s *System, problems *problemList, entry yaml.Entry[Job]) {
	job := entry.Value
	if job.SQL == "" && job.Command.Value == "" {
		problems.addf(entry.At, "how is job %s submitted? give sql, a command, or both", entry.Name)
	}
	if job.SQL != "" && len(s.Databases.Entries) == 0 || job.Database.Value != "" {
		s.validateDatabaseName(problems, job.At, job.Database)
	}
	if job.After.Value != "" {
		problems.mustBeOneOf("job", job.After, yaml.Names(s.Jobs))
	}
	if cycle := CycleOf(s.Jobs, entry.Name); cycle != "" {
		problems.addf(job.After.At, "%s", cycle)
	}
}

// CycleOf returns an error message if the named job's predecessors lead back to it, and otherwise "".
func CycleOf(jobs yaml.Map[Job], name string) string {
	for chain := []string{name}; len(chain) <= len(jobs.Entries); {
		job, _ := yaml.Get(jobs, chain[len(chain)-1])
		if chain = append(chain, job.After.Value); job.After.Value == name {
			return "the jobs' dependencies form a cycle: " + strings.Join(chain, " after ") + ". Remove one `after`"
		}
	}
	return ""
}

// Shorthand is an Action that stands for other steps, by which the loader replaces it.
type Shorthand interface {
	// Expand returns those steps, at the position of own. If own is invalid, it returns own, whose Plan says why.
	Expand(system *System, own Step) []Step
}

// Expanded returns the steps without shorthands.
func Expanded(system *System, steps []Step) (expanded []Step) {
	for _, each := range steps {
		if short, isShort := each.Action.(Shorthand); isShort {
			expanded = append(expanded, short.Expand(system, each)...)
		} else {
			expanded = append(expanded, each)
		}
	}
	return expanded
}
