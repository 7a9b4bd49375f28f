package virtual

import (
	"encoding/json"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// Tally counts what the workers' processes have done since Reset.
type Tally struct {
	// Lifecycle counts their forks and exits, by a text such as "web forks" or "web exits with 1".
	Lifecycle map[string]int
	// Wakes counts the timers that have fired, by worker and by their length, which is rounded to one digit.
	Wakes map[string]map[time.Duration]int
}

func newTally() Tally { return Tally{map[string]int{}, map[string]map[time.Duration]int{}} }

// Tally returns the counts so far.
func (c *Clock) Tally() (tally Tally) {
	_ = json.Unmarshal((<-c.send(command{Kind: askTally})).text, &tally) // it is empty if the tracer has ended
	return tally
}

func (p *process) countFork() { p.count("forks") }

// countEnd leaves out SIGKILL, with which lostreply ends the workers.
func (p *process) countEnd(status unix.WaitStatus) {
	switch {
	case status.Exited():
		p.count(fmt.Sprint("exits with ", status.ExitStatus()))
	case status.Signal() != unix.SIGKILL:
		p.count("ends by " + unix.SignalName(status.Signal()))
	}
}

func (p *process) count(what string) {
	if p.worker != "" {
		p.tally.Lifecycle[p.worker+" "+what]++
	}
}

func (ti *timer) countWake() {
	p, length := ti.owner, time.Duration(ti.deadline-ti.set)
	if p.worker == "" || length <= time.Duration(longestYield) {
		return
	}
	unit := time.Duration(1)
	for length/unit >= 10 {
		unit *= 10
	}
	if p.tally.Wakes[p.worker] == nil {
		p.tally.Wakes[p.worker] = map[time.Duration]int{}
	}
	p.tally.Wakes[p.worker][length.Round(unit)]++
}
