package step

import (
	"slices"

	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Client has the keys with which `run`, `start` and `submit` say how a command behaves as a client.
type Client struct {
	Retry *bool     `key:"retry" doc:"With false, lostreply neither restarts it after a fault nor retries its requests. Default: true."`
	To    yaml.Text `key:"to" doc:"The instance that gets its requests, if several listen on their address. Default: the oldest."`
}

// Retries reports whether the worker is restarted, and its requests are retried.
func (c Client) Retries() bool { return c.Retry == nil || *c.Retry }

func (c Client) plan(p *scenario.Plan) {
	if c.To.Value != "" {
		p.LiveWorker(c.To)
	}
}

// configure applies the keys to the workers that are about to start.
func (c Client) configure(fx *fixture.Fixture, workers scenario.Names) {
	for _, name := range workers {
		fx.SetClient(name.Value, fixture.Client{NeverRetries: !c.Retries(), Callee: c.To.Value})
	}
}

// ExitStatuses lists the allowed exit statuses. A file may give a single one without a list. An empty list allows 0.
type ExitStatuses []int

// DecodeStrict decodes a status or a list of statuses.
func (s *ExitStatuses) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	*s = decodeNumbers(dec, node, "an exit status", 0, 255)
}

// StrictSchema returns the JSON Schema for a status or a list of statuses.
func (ExitStatuses) StrictSchema(*yaml.Generator) map[string]any { return schemaOfNumbers(0, 255) }

// Encoded returns the YAML form: the only status, or the list.
func (s ExitStatuses) Encoded() any { return Statuses(s).Encoded() }

// AllowsError reports whether a status other than 0 is allowed.
func (s ExitStatuses) AllowsError() bool {
	return slices.ContainsFunc(s, func(status int) bool { return status != 0 })
}

func (s ExitStatuses) orZero() []int {
	if len(s) == 0 {
		return []int{0}
	}
	return s
}

// plan tells the plan about a status that the workers must end with. Several leave the outcome to the checks.
func (s ExitStatuses) plan(p *scenario.Plan, at yaml.Position, workers scenario.Names) {
	if len(s) == 1 {
		p.ExpectExit(at, s[0], workers)
	}
}

func decodeNumbers(dec *yaml.Context, node *yaml.Node, noun string, least, most int) (numbers []int) {
	nodes := []*yaml.Node{node}
	if node.Kind == yaml.SequenceNode && len(node.Content) > 0 {
		nodes = node.Content
	}
	for _, each := range nodes {
		var number int
		if dec.Decode(each, &number) && (number < least || number > most) {
			dec.Problem(each, "%d is not %s: expected one from %d to %d", number, noun, least, most)
		}
		numbers = append(numbers, number)
	}
	return numbers
}

func schemaOfNumbers(least, most int) map[string]any {
	number := map[string]any{"type": "integer", "minimum": least, "maximum": most}
	return map[string]any{"oneOf": []any{number, map[string]any{"type": "array", "minItems": 1, "items": number}}}
}
