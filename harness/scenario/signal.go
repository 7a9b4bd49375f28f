package scenario

import (
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"lostreply/harness/yaml"
)

// CheckSignal reports a signal that a step can't send. KILL, STOP and CONT have their own steps.
func (p *Plan) CheckSignal(name yaml.Text) {
	stepBySignal := map[string]string{"KILL": "kill", "STOP": "stop", "CONT": "continue"}
	if step := stepBySignal[strings.TrimPrefix(name.Value, "SIG")]; step != "" {
		p.Problemf(name.At, "%s has its own step: write %s: {worker: …}",
			name.Value, step)
		return
	}
	p.checkSignalName(name.At, name.Value)
}

// checkSignalName reports a name that no signal has.
func (p *Plan) checkSignalName(at yaml.Position, name string) {
	if unix.SignalNum("SIG"+name) == 0 {
		p.Problemf(at, "unknown signal %q: write it without SIG, such as TERM", name)
	}
}

// checkEnded reports an end that no process can have, such as a misspelt signal.
func (p *Plan) checkEnded(ended *Ended) {
	_, err := strconv.Atoi(ended.Signal)
	if ended.Signal != "" && err != nil {
		p.checkSignalName(ended.At, ended.Signal)
	}
}
