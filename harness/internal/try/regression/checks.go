package regression

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// anyOrder returns a check that two concurrent jobs end as in one of their serial orders, since a fix may produce any
// of them. If no order can be expressed as a check, it returns otherwise[0].
func anyOrder(all []oracle.Serial, otherwise []scenario.Step) scenario.Step {
	var checks []step.Check
	for _, each := range all {
		check := &step.Check{}
		if each.Expectation.Group != "" {
			check = checksOf([]oracle.Expectation{each.Expectation})[0].Action.(*step.Check)
		} else if each.Client != "" {
			check.Requests, check.Field, check.Column = text(each.Client), "outcome", &[]yaml.Value{}
			for _, outcome := range each.Outcomes {
				*check.Column = append(*check.Column, yaml.Value{Data: outcome})
			}
		} else {
			continue
		}
		if !slices.ContainsFunc(checks, func(other step.Check) bool { return reflect.DeepEqual(other, *check) }) {
			checks = append(checks, *check)
		}
	}
	switch len(checks) {
	case 0:
		return otherwise[0]
	case 1:
		return scenario.Step{Kind: "check", Action: &checks[0]}
	}
	group := &step.Any{}
	for i, each := range checks {
		yaml.Set(&group.Outcomes, fmt.Sprint("order ", i+1), []step.Check{each})
	}
	return scenario.Step{Kind: "any", Action: group}
}

// checksOf returns a check for each expectation.
func checksOf(all []oracle.Expectation) (checks []scenario.Step) {
	for _, each := range all {
		check := &step.Check{}
		if each.Replays {
			checks = append(checks, journalCheck(each.Group, "acceptances", each.Count))
			continue
		}
		check.Expired = each.Expired
		check.Effects, check.Count = text(each.Group), &scenario.Count{Amount: scenario.Amount{Min: int64(each.Count)}}
		if !each.OrMore {
			check.Count.Max = &check.Count.Min
		}
		if each.Summed != "" {
			check.Title, check.Sum = "sum of "+each.Summed+" in "+each.Group, each.Summed
			check.Count, check.Column = nil, &[]yaml.Value{{Data: each.Sum}}
		}
		for _, name := range slices.Sorted(maps.Keys(each.With)) {
			yaml.Set(&check.With, name, each.With[name])
		}
		checks = append(checks, scenario.Step{Kind: "check", Action: check})
	}
	return checks
}

// journalCheck returns a check that a fake service's counter for a call, such as "acceptances", equals count.
func journalCheck(call, counted string, count int) scenario.Step {
	check := &step.Check{}
	check.Journal, check.Count = text(call), &scenario.Count{ByName: &yaml.Map[scenario.Amount]{}}
	yaml.Set(check.Count.ByName, counted, scenario.Amount{Min: int64(count), Max: new(int64(count))})
	return scenario.Step{Kind: "check", Action: check}
}

// endingCheck returns a check that the worker's last process exits, or keeps running, as it does in the baseline.
func endingCheck(baseline history.History, worker string) scenario.Step {
	check := &step.Check{Title: worker + " runs until the test ends it"}
	check.Worker, check.Ended = scenario.Names{text(worker)}, &scenario.Ended{Signal: "KILL"}
	succeeds := func(w history.Worker) bool { return w.Worker == worker && w.Succeeded() }
	if slices.ContainsFunc(baseline.Workers, succeeds) {
		check.Title, check.Ended = "", &scenario.Ended{Exit: new(0)}
	}
	return scenario.Step{Kind: "check", Action: check}
}

// outcomesCheck returns a check that each client request succeeds or fails as it does in the baseline.
func outcomesCheck(baseline history.History) scenario.Step {
	var outcomes []yaml.Value
	for _, each := range baseline.ClientRequests(func(id history.WorkerID) bool { return id.Worker == plan.JobProgram }) {
		outcomes = append(outcomes, yaml.Value{Data: each.Outcome()})
	}
	check := &step.Check{}
	check.Requests, check.Field, check.Column = text(plan.JobProgram), "outcome", &outcomes
	return scenario.Step{Kind: "check", Action: check}
}

// responseCheck returns a check that the client receives the given response only as often as is valid.
func responseCheck(wrong oracle.WrongResponse) scenario.Step {
	counting := checksOf([]oracle.Expectation{{With: wrong.With, Count: wrong.Allowed}})[0]
	check := counting.Action.(*step.Check)
	check.Title, check.Requests = "requests with the wrong response", text(wrong.Client)
	return counting
}

// errorChecks returns checks that no client request in h gets a 5xx response.
func errorChecks(h history.History) (checks []scenario.Step) {
	for _, client := range []string{plan.JobProgram, plan.SecondOf(plan.JobProgram)} {
		var errors []yaml.Value
		for range h.ClientRequests(func(id history.WorkerID) bool { return id.Worker == client }) {
			errors = append(errors, yaml.Value{Data: int64(0)})
		}
		check := &step.Check{}
		check.Requests, check.Field, check.Column = text(client), "errors", &errors
		if len(errors) > 0 {
			checks = append(checks, scenario.Step{Kind: "check", Action: check})
		}
	}
	return checks
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }
