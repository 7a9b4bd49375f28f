package runner

import (
	"context"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/scenario"
)

// RunScenarios calls run for each scenario, and returns how many results it reported. The parameter parallel limits how
// many run at once.
//
// It reports a result by calling onResult, in the order of the scenarios. It calls onProgress from any goroutine: with
// nil when a scenario begins, and with the result when the scenario ends.
//
// When ctx ends, no further scenario begins. A scenario that is inconclusive because it was interrupted is
// not reported, unless it is a search that has begun to inject faults. Nor is one that is report.Result.IsStopped.
func RunScenarios(
	ctx context.Context, scenarios []*scenario.Scenario, parallel int, run func(*scenario.Scenario) report.Result,
	onProgress func(*scenario.Scenario, *report.Result), onResult func(report.Result),
) int {
	slots := make(chan struct{}, max(parallel, 1))
	results := make([]chan report.Result, len(scenarios))
	for i := range results {
		results[i] = make(chan report.Result, 1)
	}
	go func() {
		for index := range scenarios {
			select {
			case slots <- struct{}{}:
			case <-ctx.Done():
			}
			if ctx.Err() != nil {
				close(results[index])
				continue
			}
			go func() {
				defer func() { <-slots }()
				onProgress(scenarios[index], nil)
				result := run(scenarios[index])
				onProgress(scenarios[index], &result)
				results[index] <- result
				close(results[index])
			}()
		}
	}()
	reported := 0
	for _, pending := range results {
		result, started := <-pending
		interrupted := ctx.Err() != nil && result.Verdict == check.Inconclusive && !result.HasSearched()
		if started && !interrupted && !result.IsStopped {
			reported++
			onResult(result)
		}
	}
	return reported
}
