package picture

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/report/story"
)

// lane is the column of a server, a service or a worker. A restarted worker gets a new lane.
type lane struct {
	worker    history.WorkerID // empty for a server or a service
	otherSide string           // the server or service; empty for a worker
}

func workerLane(line story.Line) lane { return lane{worker: line.WorkerID} }

func (l lane) name() string {
	if l.otherSide != "" {
		return l.otherSide
	}
	return l.worker.Worker
}

// lanes returns the lanes that the lines need, from left to right: databases, the workers, and then services and other
// stores.
func lanes(p Picture) []lane {
	var databases, workers, services []lane
	addOnce := func(to *[]lane, one lane) {
		if !slices.Contains(*to, one) {
			*to = append(*to, one)
		}
	}
	for _, line := range p.Lines {
		if line.Worker != "" {
			addOnce(&workers, workerLane(line))
		}
		switch {
		case line.To == "":
		case line.Database:
			addOnce(&databases, lane{otherSide: line.To})
		default:
			addOnce(&services, lane{otherSide: line.To})
		}
	}
	started := func(l lane) int { return slices.Index(p.Starts, l.worker) }
	slices.SortStableFunc(workers, func(a, b lane) int { return started(a) - started(b) })
	return slices.Concat(databases, workers, services)
}
