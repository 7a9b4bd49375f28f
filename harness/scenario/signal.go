package scenario

import (
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"lostreply/harness/yaml"
)

// ValidateSignal reports a signal that a step can't send. KILL, STOP and CONT have their own steps.
func (p *Plan) ValidateSignal(name yaml.Text) {
	stepBySignal := map[string]string{"KILL": "kill", "STOP": "stop", "CONT": "continue"}
	if step := stepBySignal[strings.TrimPrefix(name.Value, "SIG")]; step != "" {
		p.Problemf(name.At, "%s has its own step: write %s: {worker: …}",
			name.Value, step)
		return
	}
	p.validateSignalName(name.At, name.Value)
}

// validateSignalName reports a name that no signal has.
func (p *Plan) validateSignalName(at yaml.Position, name string) {
	if unix.SignalNum("SIG"+name) == 0 {
		p.Problemf(at, "unknown signal %q: write it without SIG, such as TERM", name)
	}
}

// validateEnded reports an end that no process can have, such as a misspelt signal.
func (p *Plan) validateEnded(ended *Ended) {
	_, err := strconv.Atoi(ended.Signal)
	if ended.Signal != "" && err != nil {
		p.validateSignalName(ended.At, ended.Signal)
	}
}
