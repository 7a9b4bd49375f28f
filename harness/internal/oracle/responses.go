package oracle

import (
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// WrongResponse describes a response that Client must not receive, as a check for the scenario of a finding.
type WrongResponse struct {
	Client string
	With   compare.State
	// Allowed is the number of the client's other requests that correctly get a matching response.
	Allowed int
}

// classifyResponse classifies a response body field that differs from the fault-free run.
func (c *comparison) classifyResponse(e *entry) classify.Severity {
	d, request := e.d, e.d.Got.Last()
	wanted, value := d.Want.Final()[d.Field], d.Got.Final()[d.Field]
	e.Subject, e.Field, e.Table = request.To, "", ""
	e.Response = &WrongResponse{Client: d.Got.ID, With: compare.State{entity.RouteField: d.Got.Group, d.Field: value}}
	e.Response.Allowed = len(items.Filter(c.Expected.Replies, func(f *compare.Entity) bool {
		return f.ID == d.Got.ID && entity.HasResponse(f.Copies, e.Response.With)
	}))
	body := wrongBody{request: d.Got.Group, field: d.Field, got: differingExcerpt(value, wanted)}
	if d.Stored != nil {
		body.stored = valueOf(d.Stored, d.Column)
		e.Detail = body
		return classify.External
	}
	body.want = differingExcerpt(wanted, value)
	e.Topic, e.Detail = AboutResponse, body
	return min(c.byAnswer(e), c.ByRole(d.Got, d.Field).Severity)
}
