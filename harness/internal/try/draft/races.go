package draft

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file drafts races. A correct program ends a race as it would end one of the two serial orders, so a draft checks
// only what both orders agree on.

const raceHeader = `# A draft by "lostreply init". Its checks restate what both serial orders of the two sides agree on.
# Keep those that matter, loosen or delete the others, and add what is missing. See docs/guides/SEARCH.md.
`

// maxPairs limits the races between different jobs, whose number grows with the square of the jobs.
const maxPairs = 10

// Race is a pair of jobs to run concurrently. Both are the same in the race of a job with itself.
type Race struct {
	First, Second Job
	// IsRepeat gives both sides the same number, as when a single-use link is opened twice. Such a race is drafted only
	// if the second side is refused. Otherwise it adds nothing to the duplicates of the job's search.
	IsRepeat bool
}

// RacesOf returns the race of each job with itself, and those of the first maxPairs pairs of jobs that share data.
func RacesOf(jobs []Job) (races []Race) {
	jobs = items.Filter(jobs, Job.canRace)
	for _, j := range jobs {
		races = append(races, Race{First: j, Second: j})
		if j.Requests && !j.Once && j.DiffersEachTime() {
			races = append(races, Race{First: j, Second: j, IsRepeat: true})
		}
	}
	limit := len(races) + maxPairs
	for i, first := range jobs {
		for _, second := range jobs[i+1:] {
			isInOrder := first.follows(second) || second.follows(first)
			sharesData := first.changesDataOf(second) || second.changesDataOf(first)
			if sharesData && !isInOrder && !first.Once && len(races) < limit {
				races = append(races, Race{First: first, Second: second})
			}
		}
	}
	return races
}

// canRace reports whether one step gives the programs the job.
func (j Job) canRace() bool {
	if j.Once {
		return len(j.Workers) == 1
	}
	return j.HasSQL() != (j.Command != "") && !j.IsSlow
}

func (j Job) follows(other Job) bool {
	return slices.ContainsFunc(j.After, func(earlier plan.Job) bool { return earlier.Name == other.Name })
}

// changesDataOf reports whether j updates or deletes in a table, or writes a key, that the other job uses.
func (j Job) changesDataOf(other Job) bool {
	isRoutine := j.Restart.Heartbeats()
	used := planner.AfterPreparation(other.Run)
	return planner.AfterPreparation(j.Run).Any(func(op *history.Operation) bool {
		if op.Kind != history.Query || !planner.IsChange(op) || op.Verb == "insert" || isRoutine[op.Shape()] {
			return false
		}
		return used.Any(func(its *history.Operation) bool {
			return its.To == op.To && (slices.ContainsFunc(op.Writes, its.Mentions) || op.Item != "" && its.Item == op.Item)
		})
	})
}

func (r Race) isOfOneJob() bool { return r.First.Name == r.Second.Name }

func (r Race) isOfTwoNumbers() bool {
	return r.isOfOneJob() && !r.IsRepeat && r.First.DiffersEachTime()
}

// Name returns the usual name of the race's scenario.
func (r Race) Name() string {
	if r.IsRepeat {
		return plan.NameFrom(r.First.subject()+" twice race", "-")
	}
	if r.isOfOneJob() {
		return plan.NameFrom(r.First.subject()+" race", "-")
	}
	return plan.NameFrom(r.First.subject()+" "+r.Second.subject()+" race", "-")
}

// Scenario runs both serial orders, and returns the text of the race, or else why there is none.
func (r Race) Scenario(name string) (text, whyNot string) {
	const fails = "its sides do not finish when one runs after the other"
	prepare, sides := r.steps()
	inOrder, isComplete := r.First.observe(slices.Concat(prepare, sides))
	switch {
	case !isComplete:
		return "", fails
	case !inOrder.worksInSides():
		return "", "its sides only submit work, which the programs do later"
	case r.IsRepeat && !inOrder.hasRefusal():
		return "", "a repeat of the job is not refused"
	}
	reversed, isComplete := r.First.observe(slices.Concat(prepare, []string{sides[1], sides[0]}))
	if !isComplete {
		return "", fails
	}
	inOrder.isRace, reversed.isRace = true, true
	if r.isOfTwoNumbers() && !r.First.Once {
		inOrder.one, reversed.one = &r.First.Run, &r.First.Run
	}
	checks := items.Without(agreed(inOrder.checks(), reversed.checks()), isComment)
	if len(checks) == 0 {
		return "", "no check holds for both orders of its sides"
	}
	if statuses := exitStatuses(inOrder.Run, reversed.Run); len(statuses) > 1 || !hasSucceeded(inOrder.Run) {
		list := strings.Join(strings.Fields(fmt.Sprint(statuses)), ", ")
		for i, side := range sides {
			sides[i] = strings.TrimSuffix(side, "}") + ", exit: " + list + "}"
		}
	}
	title := "the " + r.First.description() + " races with another"
	if r.IsRepeat {
		title = "the same " + r.First.description() + " is submitted twice at once, and one is refused"
	} else if !r.isOfOneJob() {
		title = "the " + r.First.description() + " races with the " + r.Second.description()
	}
	steps := append(prepare, "concurrently:\n      - "+strings.Join(sides, "\n      - "))
	faults := "{only: race, since: " + preparedMark + "}"
	return raceHeader + r.First.text(name, title, faults, steps) + indented("expect:", checks), ""
}

// steps returns the steps that prepare the race, and its two sides.
func (r Race) steps() (prepare, sides []string) {
	j, mark := r.First, "mark: {as: "+preparedMark+"}"
	if j.Once {
		program := quote(j.Workers[0].Program.Value)
		sides = []string{"run: {program: " + program + ", as: first}", "run: {program: " + program + ", as: second}"}
		return append(j.submit(j.Job, 1), mark), sides
	}
	servers := []string{"", ""}
	for _, worker := range j.Workers {
		program := worker.Program.Value
		if !j.allowsTwo(program) {
			prepare = append(prepare, "start: {program: "+quote(program)+"}")
			continue
		}
		names := []string{quote(program + "-a"), quote(program + "-b")}
		prepare = append(prepare, fmt.Sprintf("start: {program: %s, as: [%s]}", quote(program), strings.Join(names, ", ")))
		if slices.Contains(j.Servers, program) && servers[0] == "" {
			servers = names
		}
	}
	numbers := []int{1, 1}
	if r.isOfTwoNumbers() {
		numbers[1] = 2
	}
	for i, each := range []Job{r.First, r.Second} {
		for _, earlier := range each.After {
			if submit := j.submit(earlier, numbers[i]); len(submit) > 0 && !slices.Contains(prepare, submit[0]) {
				prepare = append(prepare, submit[0], "wait: {rest: true}")
			}
		}
		var keys []string
		if i == 1 && r.isOfOneJob() && numbers[1] == 1 {
			keys = append(keys, "as: again")
		}
		if each.Requests && servers[i] != "" {
			keys = append(keys, "to: "+servers[i])
		}
		sides = append(sides, j.submit(each.Job, numbers[i], keys...)...)
	}
	return append(prepare, mark), sides
}

// allowsTwo reports whether a program may run twice, so that no lock in its memory hides a race.
func (j Job) allowsTwo(program string) bool {
	definition, _ := yaml.Get(j.System.Programs, program)
	isEmbedded := func(s scenario.Store) bool { return s.Kind.Embedded }
	return !definition.OneInstance && !slices.ContainsFunc(j.System.Stores(), isEmbedded)
}
