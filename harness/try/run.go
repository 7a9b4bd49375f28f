package try

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness"
	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/store/postgres"
	"lostreply/harness/store/redis"
)

// observation is what happened in one run of the workers, and what it left behind.
type observation struct {
	result   report.Result
	complete bool // all steps ran, and all fields below were read

	calls        map[string][]*history.Operation // by service; unlike in result, their secrets are not concealed
	exactlyOnce  bool                            // a call that is repeated with the same key may count again
	refusedCalls []run.RefusedConnection         // calls to services that have no fake yet
	whyNoFake    string                          // why one of these services can't have a fake

	columns []column
	tables  map[string]check.Table // of PostgreSQL, and the keys of Redis
	keys    []redis.Key            // of Redis

	commits        int                            // how often the --job command committed in its last run
	listening      []string                       // workers that listen on a port
	pollConditions map[string]postgres.Conditions // for each label, the values that its statement looks for
}

// maxRows bounds how many rows of a table are read.
const maxRows = 1000

// observe runs a scenario, and reads the final state.
func (t *trial) observe(ctx context.Context, s *scenario.Scenario) observation {
	r := observation{exactlyOnce: t.ExactlyOnce}
	hooks := harness.Hooks{KeepSecrets: true, End: func(ctx context.Context, on *run.Fixture) error {
		r.calls = map[string][]*history.Operation{}
		for _, service := range s.System.Services.Names() {
			r.calls[service] = on.History().Calls(service)
		}
		database := on.Stores.Get(yaml.Text{}).(*postgres.Database)
		r.refusedCalls, r.pollConditions = on.RefusedConnections(), database.PollConditions()
		for _, worker := range on.Workers() {
			if len(worker.Ports()) > 0 {
				r.listening = append(r.listening, worker.Name)
			}
		}
		rows, err := on.Stores.Rows(ctx, columnsSQL)
		if err != nil {
			return err
		}
		r.columns, r.tables = columnsOf(rows), map[string]check.Table{}
		for _, table := range tablesOf(r.columns) {
			r.tables[table], err = on.Stores.Rows(ctx, fmt.Sprintf("select * from %s limit %d", table, maxRows))
			if err != nil {
				return err
			}
		}
		if server, ok := on.Stores.Get(yaml.Text{Value: "redis"}).(*redis.Store); ok {
			if r.keys, err = server.Keys(ctx, maxRows); err != nil {
				return err
			}
		}
		for _, key := range r.keys {
			r.tables[key.Name] = key.Value
		}
		r.complete = true
		return nil
	}}
	r.result = harness.RunScenario(ctx, t.shared, s, hooks)
	r.commits = jobCommits(r.result.History.Replies())
	r.result.History = r.result.History.Where(func(op *history.Operation) bool { return op.Worker != jobProgram })
	return r
}

// runWithoutFault runs the programs without a fault until they have nothing more to do.
func (t *trial) runWithoutFault(ctx context.Context, work job, programs ...program) observation {
	s := &scenario.Scenario{
		ID: yaml.Text{Value: "watch"}, Title: "without a fault", System: t.loadedSystem(), File: t.loadedSystem().File,
		Deadline: stepTimeout, DiscoveryOnly: true, Quiet: quiet,
	}
	add := func(kind string, action scenario.Action) {
		s.Steps = append(s.Steps, scenario.Step{Kind: kind, Action: action})
	}
	for _, text := range work.sql {
		add("sql", &step.SQL{Run: text})
	}
	addJob := &step.Run{Program: yaml.Text{Value: jobProgram}}
	if work.command && !work.sendsRequest {
		add("run", addJob)
	}
	var names scenario.Names
	for _, each := range programs {
		name := yaml.Text{Value: each.name}
		names = append(names, name)
		add("start", &step.Start{Program: name})
	}
	if work.command && work.sendsRequest && len(programs) > 0 {
		add("run", addJob)
	}
	if len(names) > 0 {
		add("wait", untilRest(names))
	}
	if work.seeded {
		var secondNames scenario.Names
		for _, name := range names {
			as := yaml.Text{Value: secondWorker(name.Value)}
			secondNames = append(secondNames, as)
			add("start", &step.Start{Program: name, As: scenario.Names{as}})
		}
		add("wait", untilRest(secondNames))
	}
	s.Prepare()
	return t.observe(ctx, s)
}

func untilRest(names scenario.Names) *step.Wait {
	return &step.Wait{Worker: names, Rest: true, Recording: true, StopAtUnknownCall: true}
}

// problem says why a run did not finish; empty if it did.
func (r *observation) problem() string {
	if why := cmp.Or(r.result.Skipped, r.whyNoFake); why != "" {
		return why
	}
	if r.complete {
		return ""
	}
	for _, entry := range r.result.Entries {
		if entry.Kind == report.Inconclusive {
			return strings.Join(append([]string{entry.Text}, entry.Context...), "\n")
		}
	}
	return "the run had no result"
}

// firstFailure is a program that ended with an error, and its last lines; empty if none did.
func (r *observation) firstFailure() (name string, lines []string) {
	for _, worker := range r.result.History.Workers {
		if !worker.StillRunning() && !worker.Succeeded() {
			return worker.Worker, append(worker.Printed(), "it ended: "+worker.Ending)
		}
	}
	return "", nil
}

// jobOutput is what the command of --job printed: it may say why it added no job.
func (r *observation) jobOutput() string {
	for _, worker := range r.result.History.Workers {
		if worker.Worker == jobProgram {
			return "\nYour command printed:\n" + strings.Join(worker.Printed()[1:], "\n")
		}
	}
	return ""
}

// callsWithEffect returns a run's distinct calls that have an effect. Getting an access token (RFC 6749, section 3.2)
// does not count: every start of a worker may need a new one.
func (r *observation) callsWithEffect() []string {
	var calls []string
	for _, op := range r.result.History.Operations {
		hasEffect := op.Kind == history.ServiceCall && op.MayChange() && !strings.HasSuffix(op.Object, "/token")
		if hasEffect && len(op.Names) > 0 && !slices.Contains(calls, op.Names[0]) {
			calls = append(calls, op.Names[0])
		}
	}
	return calls
}

// countsRepeats reports whether a call counts again if it is repeated with the same key. Ready-made services are known
// to honour keys.
func (r *observation) countsRepeats(service string) bool {
	return r.exactlyOnce && !isReadyMade(service)
}

// accepted returns the calls of a name that the service accepted, without repeats that do not count.
func (r *observation) accepted(name string) []*history.Operation {
	service, call, _ := strings.Cut(name, ".")
	repeats := r.countsRepeats(service)
	return slices.DeleteFunc(slices.Clone(r.calls[service]), func(op *history.Operation) bool {
		return op.Call.Name != call || !op.Call.Accepted || op.Call.Replayed && !repeats
	})
}

// effects is how often a call was accepted.
func (r *observation) effects(name string) int { return len(r.accepted(name)) }

// crashed returns the workers whose last incarnation exited with an error.
func (r *observation) crashed() []string {
	last := map[string]history.Worker{}
	for _, worker := range r.result.History.Workers {
		last[worker.Worker] = worker
	}
	maps.DeleteFunc(last, func(_ string, worker history.Worker) bool { return !worker.Crashed() })
	return slices.Sorted(maps.Keys(last))
}

// ended returns the workers that have exited with status 0.
func (r *observation) ended() []string {
	var names []string
	for _, worker := range r.result.History.Workers {
		if worker.Succeeded() && worker.Worker != jobProgram {
			names = append(names, worker.Worker)
		}
	}
	return names
}
