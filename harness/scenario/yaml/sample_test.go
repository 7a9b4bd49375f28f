package yaml_test

import (
	"time"

	"lostreply/harness/scenario/yaml"
)

// sample uses everything that the package decodes.
type sample struct {
	At       yaml.Position
	Program  yaml.Text            `key:"program,required" doc:"The program to run. Built once."`
	Kind     string               `key:"kind" enum:"http,smtp" doc:"How it is reached."`
	State    string               `key:"state"`
	Path     string               `key:"path" pattern:"^/"`
	Nth      int                  `key:"nth" min:"1" max:"1000"`
	Big      int64                `key:"big"`
	Accept   *bool                `key:"accept"`
	Lease    time.Duration        `key:"lease" min:"1"`
	Tags     []string             `key:"tags" min:"1" enum:"fast,slow"`
	Headers  yaml.Map[string]     `key:"headers"`
	Facts    yaml.Map[nested]     `key:"facts" keys:"names"`
	Expected yaml.Map[yaml.Value] `key:"expected"`
	Row      *yaml.Value          `key:"row"`
	Reply    *reply               `key:"reply"`
	Steps    []step               `key:"steps"`
	Subject  subject              `key:"subject"`
	Inner    *sample              `key:"inner" doc:"One inside itself."`
}

type nested struct {
	At       yaml.Position `key:"-"`
	Database string        `key:"database"`
	SQL      string        `key:"sql,required" doc:"HTTP stays as it is: e.g. in SQL."`
}

type subject struct {
	common
	Fact    string        `key:"fact" one:"subject"`
	Journal string        `key:"journal" one:"subject"`
	Within  time.Duration `key:"within" most:"deadline"`
	Until   string        `key:"until" most:"deadline"`
}

type common struct {
	At   yaml.Position
	Note string `key:"note"`
}

// reply is a word or a mapping.
type reply struct {
	Word   string
	Answer answer
}

type answer struct {
	Status int `key:"status,required" doc:"HTTP status."`
}

var replyWords = []string{"hang", "reset"}

func (r *reply) DecodeStrict(c *yaml.Context, node *yaml.Node) {
	if node.Kind == yaml.ScalarNode {
		r.Word, _ = c.Word(node, "reply", replyWords)
		return
	}
	c.Decode(node, &r.Answer)
}

func (*reply) StrictSchema(g *yaml.Generator) map[string]any {
	word := map[string]any{"enum": replyWords}
	return map[string]any{"oneOf": []any{word, g.SchemaOf(answer{})}}
}

// step is a mapping with one key of stepKinds.
type step struct {
	At   yaml.Position
	Name string
	Body any
}

type runStep struct {
	At      yaml.Position
	Program yaml.Text `key:"program,required" doc:"The program to run."`
}

type killStep struct {
	Worker string `key:"worker,required" doc:"The worker to kill."`
}

var stepKinds = []yaml.Kind{
	{Name: "kill", Doc: "Ends a worker.", New: func() any { return new(killStep) }},
	{Name: "run", Doc: "Runs a program to its end.", New: func() any { return new(runStep) }},
}

func (s *step) DecodeStrict(c *yaml.Context, node *yaml.Node) {
	s.At = c.PositionOf(node)
	s.Name, s.Body = yaml.DecodeOneKey(c, node, stepKinds)
}

func (*step) StrictSchema(g *yaml.Generator) map[string]any { return g.OneKey(stepKinds) }
