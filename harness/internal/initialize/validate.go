package initialize

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
)

// This file rejects runs that fail without a fault, and builds error messages from the programs' output.

// valuesClause matches the VALUES clause of an INSERT statement.
var valuesClause = regexp.MustCompile(`(?s) (default values|values \(.*?\))(;|$)`)

// ignoredJob is the error for a job that no worker processes, or that can't be submitted.
type ignoredJob struct{ project.NeedsInput }

func (i ignoredJob) Unwrap() error { return i.NeedsInput }

// checkCommand returns an error if a job's command has failed. It does not need the idle run.
func (s *session) checkCommand(job draft.Job, r *run) error {
	if !hasFailed(job) {
		return nil
	}
	if err := s.checkRun(r, job); err != nil {
		return err
	}
	if at := slices.IndexFunc(r.unfaked, scenario.Place.IsLocal); at >= 0 {
		return s.explainRefusal(job, r.unfaked[at])
	}
	if err := s.checkRequests(job); err != nil {
		return err
	}
	if len(r.unfaked) > 0 {
		return s.explainRefusal(job, r.unfaked[0])
	}
	printed := s.outputExcerpt(job.Run, func(w history.Worker) bool { return commandOf(job)(w) || len(w.ErrorLines()) > 0 })
	advice := cmp.Or(s.setupAdvice(job.Run, ""), s.answerAdvice(job.Run))
	return project.NeedsInputf("the job's command fails, although there was no fault.%s%s", printed, advice)
}

// checkJob returns an error if the programs did not process a job in its run r.
func (s *session) checkJob(job draft.Job, r *run) error {
	if job.Guessed != "" && len(r.Workers) == 0 {
		insert := valuesClause.ReplaceAllString(job.SQL[0], " values (…)$2")
		reason := fmt.Errorf("%s\nlostreply could not add a row to table %s. If your worker "+
			"creates the table, give that command as --setup. Otherwise say how to add a row:\n  --job %s",
			r.problem, job.Guessed, inDoubleQuotes(insert))
		return ignoredJob{project.NeedsInput{Reason: reason}}
	}
	// The retries of such a request last longer than a step may wait, which would otherwise be all that the error says.
	getsServerError := func(attempts history.ClientRequest) bool {
		return attempts.Outcome() != history.Acknowledged && attempts[0].Status >= http.StatusInternalServerError
	}
	if at := slices.IndexFunc(requestsOf(job), getsServerError); at >= 0 {
		return s.serverError(job, requestsOf(job)[at][0])
	}
	if err := s.checkRun(r, job); err != nil {
		return err
	}
	for _, address := range r.unfaked {
		if !s.system.Loaded().Ignore.Match(address.Host, address.Port) { // the programs don't try it without the job
			return s.explainRefusal(job, address)
		}
	}
	isMail := func(op *history.Operation) bool { return op.To == scenario.MailName }
	mail := r.Where(isMail)
	if len(mail.Operations) > len(s.idle.restart.Where(isMail).Operations) && !mail.Any((*history.Operation).HasChangedService) {
		return project.NeedsInputf("your worker talks to the mail server, but sends no email.%s\nlostreply's mail server "+
			"accepts any password. If the job lacks an address, give one with --job", s.outputExcerpt(r.History, anyWorker))
	}
	if err := cmp.Or(s.checkRequests(job), s.checkEvents(job)); err != nil || s.isProcessed(job) {
		return err
	}
	problem := "your worker ignored the job. Add one that it handles"
	if work := s.idle.periodicChange(); work != nil {
		problem = fmt.Sprintf("your worker does the same with the job as without it.\n"+
			"If its work is periodic, such as %s, write a searching scenario (see docs/guides/RECIPES.md#a-cron-job).\n"+
			"Otherwise add a job that your worker handles", s.system.Label(work))
	}
	reason := fmt.Errorf("%s: --job \"insert into …\"%s%s", problem, s.requestAdvice(), s.outputExcerpt(r.History, anyWorker))
	return ignoredJob{project.NeedsInput{Reason: reason}}
}

// requestAdvice returns a hint with an example --job, starting with a newline. It is empty if no program listens on a
// port.
func (s *session) requestAdvice() string {
	if len(s.ports) == 0 {
		return ""
	}
	const format = "\nYour server listens on port %s. Give the request that matters, or a script that logs in and " +
		"sends it:\n  --job 'curl -fsS http://localhost:%s/PATH -d order=${n}'"
	return fmt.Sprintf(format, s.ports, s.ports.all()[0])
}

// noteUnknownObjects notes if a job fetches an object that no call has created, and then changes nothing at that
// service. A search would test only the handling of that error. A program that creates the object after such a lookup
// is fine.
func (s *session) noteUnknownObjects(h history.History) {
	for _, read := range h.Operations {
		if read.Call == nil || !read.Call.Recalled || read.Call.Status != http.StatusNotFound {
			continue
		}
		id := cmp.Or(read.Call.Ref, path.Base(read.Object))
		explainsIt := func(op *history.Operation) bool {
			hasSucceeded := op.Call != nil && op.To == read.To && scenario.IsSuccess(op.Call.Status)
			return hasSucceeded && (op.ID > read.ID && op.MayChange() || strings.Contains(op.Call.Reply, id))
		}
		if !h.Any(explainsIt) {
			const format = "%s: without a fault, the job fetches %s, which the fake has never issued, and gets 404. " +
				"Create it in the job, or give its object `assume` in a service file"
			s.note(fmt.Sprintf(format, read.Server, id))
		}
	}
}

func anyWorker(history.Worker) bool { return true }

// explainRefusal returns the error for a job that causes a connection to an address where nothing listens.
func (s *session) explainRefusal(job draft.Job, address scenario.Place) error {
	switch {
	case address.IsLocal() && job.Command != "" && len(s.ports) == 0:
		return project.NeedsInputf("the job causes a connection to %[1]s, but none of your programs listens on a port.%[2]s\n"+
			"Give the command that starts your server. If the job does not need it, add:  --ignore %[1]s",
			address, s.outputExcerpt(job.Run, anyWorker))
	case address.IsLocal() && strings.Contains(job.Command, fmt.Sprint(":", address.Port)):
		const format = "the job calls %s, but your programs listen on port %s: change the port in --job"
		return project.NeedsInputf(format, address, s.ports)
	}
	return project.NeedsInputf("the job causes a connection to %[1]s, for which lostreply has no fake.%[2]s\n"+
		"If the job does not need it, add:  --ignore %[1]s", address, s.outputExcerpt(job.Run, anyWorker))
}

// noTable matches the error for a table that does not exist.
var noTable = regexp.MustCompile(`(?i)(relation|table|schema) .*does( not|n't) exist|no such table`)

// checkRun returns a NeedsInput error if a run did not finish, or if a worker crashed in it.
func (s *session) checkRun(r *run, job draft.Job) error {
	at := slices.IndexFunc(r.Workers, func(w history.Worker) bool {
		return w.Incarnation == 1 && w.Crashed() && !commandOf(job)(w) // see checkCommand
	})
	if at < 0 && r.problem == "" {
		return nil
	} else if at < 0 {
		return project.NeedsInputf("%s%s", r.problem, s.setupAdvice(r.History, r.problem))
	}
	crashed, advice := r.Workers[at], s.setupAdvice(r.History, r.problem)
	output := s.outputExcerpt(r.History, func(w history.Worker) bool { return w.WorkerID == crashed.WorkerID })
	if r.problem != "" { // the crash may be its cause, as when a client waits for a dead server, or its result
		return project.NeedsInputf("%s\n%s had exited (%s).%s%s", r.problem, crashed.Worker, crashed.Ending, output, advice)
	}
	return project.NeedsInputf("%s ended with an error (%s), although there was no fault.%s%s",
		crashed.Worker, crashed.Ending, output, cmp.Or(advice, s.jobAdvice(job, r.History)))
}

// setupAdvice suggests --setup if there is none, and a table is missing according to a program's output or error page,
// a failed query or the text of a problem. Otherwise it returns "".
func (s *session) setupAdvice(h history.History, problem string) string {
	texts := []string{problem}
	for _, w := range h.Workers {
		texts = append(texts, w.Output...)
	}
	for _, op := range h.Operations {
		if response, _ := op.Reply.Content(); op.Sending > 0 && op.Status >= http.StatusInternalServerError {
			texts = append(texts, response)
		}
	}
	lacksTable := slices.ContainsFunc(texts, noTable.MatchString) || h.Any(func(op *history.Operation) bool {
		return slices.Contains([]string{"42P01", "42S02"}, op.Reply.ErrorCode) // the SQLSTATEs of PostgreSQL and MySQL
	})
	if s.system.HasSetup() || !lacksTable {
		return ""
	}
	advice := "\nA table is missing. Say how to create your tables: --setup 'npm run migrate'"
	if len(s.system.Loaded().Compose) > 0 {
		advice += ", or --setup SERVICE"
	}
	return advice
}

// jobAdvice suggests flags to replace the inputs that lostreply invented: the last stubbed response and the job's row.
func (s *session) jobAdvice(job draft.Job, h history.History) (advice string) {
	advice = s.answerAdvice(h)
	if job.Guessed != "" {
		advice += fmt.Sprintf("\nlostreply generated this job. Give a real one:\n  --job %s",
			inDoubleQuotes(job.SQL[0]))
	}
	return advice
}

// requestsOf returns the requests that a job's command has sent, each with its attempts.
func requestsOf(job draft.Job) []history.ClientRequest {
	all := job.Run.ClientRequests(func(history.WorkerID) bool { return true })
	return items.Filter(all, func(r history.ClientRequest) bool { return r[0].Sending > 0 && isOwn(job, r[0]) })
}

// requestError returns a NeedsInput error about a job's request, with the programs' output.
func (s *session) requestError(job draft.Job, format string, arguments ...any) error {
	advice := cmp.Or(s.setupAdvice(job.Run, ""), s.answerAdvice(job.Run))
	return project.NeedsInputf("%s%s%s", fmt.Sprintf(format, arguments...), s.outputExcerpt(job.Run, programsOf(job)), advice)
}

// checkRequests returns an error if one of a job's requests has failed, or if none has succeeded. A draft would
// otherwise demand that failure.
func (s *session) checkRequests(job draft.Job) error {
	requests, hasSucceeded := requestsOf(job), false
	for _, attempts := range requests {
		switch last := attempts[len(attempts)-1]; {
		case attempts.Outcome() == history.Acknowledged:
			hasSucceeded = true
		case last.Status == 0:
			return s.requestError(job, "the job's request %s gets no response, although there was no fault.", last.Label())
		case last.Status >= http.StatusInternalServerError:
			return s.serverError(job, last)
		}
	}
	if len(requests) == 0 || hasSucceeded {
		return nil
	}
	first := requests[0][len(requests[0])-1]
	reply, _ := first.Reply.Content()
	_, body, _ := strings.Cut(strings.ReplaceAll(reply, "\r", ""), "\n\n")
	return s.requestError(job, "no request of the job succeeds, although there was no fault: %s gets %s %s",
		first.Label(), first.StatusText(), history.Truncate(strings.Join(strings.Fields(body), " "), history.MaxErrorLine))
}

// checkEvents returns an error if a webhook that a job sends is acknowledged although its handler has failed.
func (s *session) checkEvents(job draft.Job) error {
	logsError := slices.ContainsFunc(items.Filter(job.Run.Workers, programsOf(job)), func(w history.Worker) bool {
		return slices.ContainsFunc(w.ErrorLines(), func(line string) bool { return !s.idle.logs(line) })
	})
	if !logsError {
		return nil
	}
	changes, end := s.changesOf(job), math.MaxInt
	for _, attempts := range slices.Backward(requestsOf(job)) {
		request := attempts[0]
		isCaused := func(op *history.Operation) bool { return request.ID < op.ID && op.ID < end }
		if request.Sent != nil && request.Sent.IsEvent && !slices.ContainsFunc(changes, isCaused) {
			const format = "the webhook %s is acknowledged, but changes nothing, and your program logs an error."
			return s.requestError(job, format, request.Label())
		}
		if request.Verb != http.MethodGet { // a GET may only wait for the work of an earlier request
			end = request.ID
		}
	}
	return nil
}

var digits = regexp.MustCompile(`\d+`)

// logs reports whether the idle programs log the same error line, ignoring numbers.
func (i idleRun) logs(line string) bool {
	return slices.ContainsFunc(slices.Concat(i.start.Workers, i.restart.Workers), func(w history.Worker) bool {
		return slices.ContainsFunc(w.ErrorLines(), func(other string) bool {
			return digits.ReplaceAllString(other, "") == digits.ReplaceAllString(line, "")
		})
	})
}

// answerAdvice suggests an --answer flag for the last response that a fake invented. The hint starts with a newline, or
// is empty.
func (s *session) answerAdvice(h history.History) string {
	for _, op := range slices.Backward(h.Operations) {
		if op.Call == nil || op.Story != "" || s.system.IsStubbed(op) {
			continue
		}
		if s.system.InventsResponse(op) || op.Call.Kind == history.ReadCall && op.Access == history.Reads {
			return fmt.Sprintf(
				"\nIts last call went to a fake of %s. Does it need other fields in the response? Stub it:\n"+
					"  --answer '%s={\"…\": …}'",
				op.Server,
				s.system.Label(op),
			)
		}
	}
	return ""
}

// outputExcerpt returns the relevant output of the wanted workers' first start, for appending to an error message. It
// writes their full output to a file, and includes that path.
func (s *session) outputExcerpt(h history.History, wanted func(history.Worker) bool) string {
	var shown, whole strings.Builder
	for _, w := range h.Workers {
		heading, lines := w.FailureLog()
		if w.Incarnation > 1 || len(lines) == 0 || !wanted(w) {
			continue
		}
		fmt.Fprintf(&shown, "\n%s\n  %s", heading, strings.Join(lines, "\n  "))
		fmt.Fprintf(&whole, "== %s\n%s\n", w.Worker, history.Colour.ReplaceAllString(strings.Join(w.Output, "\n"), ""))
	}
	if whole.Len() == 0 {
		return ""
	}
	return shown.String() + "\nFull output: " + s.keepOutput(s.system.Conceal(whole.String()))
}

// keepOutput writes a text to the cache, and returns the path of its file, or why there is none.
func (s *session) keepOutput(output string) string {
	file := filepath.Join(s.executor.CacheDir(), "outputs", project.Checksum(output)+".txt")
	if err := cmp.Or(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(output), 0o600)); err != nil {
		return err.Error()
	}
	return file
}

// inDoubleQuotes quotes SQL as a shell argument.
func inDoubleQuotes(sql string) string {
	return `"` + strings.NewReplacer(`"`, `\"`, "`", "\\`", "$", `\$`).Replace(sql) + `"`
}

func (s *session) serverError(job draft.Job, request *history.Operation) error {
	return s.requestError(job, "the job's request %s gets %d, although there was no fault.", request.Label(), request.Status)
}
