package scenario

import (
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"lostreply/harness/yaml"
)

// CheckSignal reports a signal that a step can't send. KILL, STOP and CONT have their own steps.
func (p *Plan) CheckSignal(name yaml.Text) {
	own := map[string]string{"KILL": "kill", "STOP": "stop", "CONT": "continue"}
	if step := own[strings.TrimPrefix(name.Value, "SIG")]; step != "" {
		p.Problemf(name.At, "%s has its own step: write %s: {worker: …}",
			name.Value, step)
		return
	}
	p.signal(name.At, name.Value)
}

// signal reports a name that no signal has.
func (p *Plan) signal(at yaml.Position, name string) {
	if unix.SignalNum("SIG"+name) == 0 {
		p.Problemf(at, "unknown signal %q: write it without SIG, such as TERM", name)
	}
}

// ended reports an end that no process can have, such as a misspelt signal.
func (p *Plan) ended(ended *Ended) {
	_, notNumber := strconv.Atoi(ended.Signal)
	if ended.Signal != "" && notNumber != nil {
		p.signal(ended.At, ended.Signal)
	}
}
