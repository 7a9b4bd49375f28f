package step

import (
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/run"
	"lostreply/harness/sandbox/process"
	"lostreply/harness/scenario"
)

// evaluateWorkers checks how workers ended, how many events they had, or what they printed.
func evaluateWorkers(fx *run.Fixture, step *Check) ([]check.Line, error) {
	workers, err := workersNamed(fx, step.Worker)
	if err != nil {
		return nil, err
	}
	var lines []check.Line
	switch {
	case step.Ended != nil:
		for _, worker := range workers {
			if step.Ended.Any {
				lines = append(lines, check.CompareAnyEnding(worker.Name, ending(worker)))
			} else {
				lines = append(lines, compareEnding(worker, wantedEnding(step.Ended)))
			}
		}
	case step.Event.Value != "":
		for _, worker := range workers {
			lines = append(lines, countEvents(worker, step))
		}
	case step.Count != nil:
		printed := linesOf(workers)
		lines = append(lines, inconclusiveIfTruncated(printed, check.CompareOutputCount(
			subjectName(&step.Subject), *step.Line, texts(printed), check.Amount(step.Count.Amount))))
	default:
		for _, worker := range workers {
			lines = append(lines, checkPrinted(worker, *step.Line))
		}
	}
	if step.Title != "" && len(lines) == 1 {
		lines[0].Title = step.Title
	}
	for i := range lines {
		lines[i].Exposes = strings.TrimSpace(step.Exposes)
	}
	return lines, nil
}

// countEvents compares the number of a worker's events of one name. Each is counted at its request.
func countEvents(worker *run.Worker, step *Check) check.Line {
	event, requests := step.Event.Value, int64(0)
	for _, e := range worker.History().Events() {
		if e.Phase == history.Request && e.Has(event) {
			requests++
		}
	}
	return check.CompareAmount(worker.Name+" "+event, check.Amount(step.Count.Amount), requests)
}

func wantedEnding(ended *scenario.Ended) check.Ending {
	if ended.Exit != nil {
		return check.Ending{Exit: *ended.Exit}
	}
	return check.Ending{Signal: ended.Signal}
}

func linesOf(workers []*run.Worker) []process.Line {
	var lines []process.Line
	for _, worker := range workers {
		lines = append(lines, worker.Lines()...)
	}
	return lines
}

// checkPrinted checks that a worker has printed a text.
func checkPrinted(worker *run.Worker, text string) check.Line {
	printed := worker.Lines()
	line := check.CompareOutput(worker.Name, text, texts(printed))
	if line.Verdict == check.Pass {
		worker.MarkActive()
		return line
	}
	return inconclusiveIfTruncated(printed, line)
}

// inconclusiveIfTruncated makes the line inconclusive if lostreply did not keep everything that the worker printed.
func inconclusiveIfTruncated(printed []process.Line, line check.Line) check.Line {
	if slices.ContainsFunc(printed, func(each process.Line) bool { return each.Stream == process.Note }) {
		line.Verdict = check.Inconclusive
		line.Why = "the output was truncated, and the text may be in the dropped part: print less, " +
			"or wait for the line (wait: {worker: …, line: …})"
	}
	return line
}

// texts returns the lines' texts, those of standard output first. The order in which the two streams are read
// varies, and a check must give the same result in every run.
func texts(lines []process.Line) []string {
	var texts []string
	for _, stream := range []process.Stream{process.Stdout, process.Stderr} {
		for _, line := range lines {
			if line.Stream == stream {
				texts = append(texts, line.Text)
			}
		}
	}
	return texts
}
