package fakes

import (
	"cmp"

	"lostreply/fakes/model"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// This file connects the calls with `does: generate` to package model.

// modelAPI returns the format in which a model replies to the call, or false if it is no such call.
func (c *call) modelAPI() (model.API, bool) {
	if c.definition.Does != scenario.DoesGenerate || c.definition.Example != nil {
		return model.API{}, false
	}
	return model.APIAt(c.path)
}

// scriptOf returns what a model is told to say by some stubbed responses. A later one overrides the earlier ones.
func scriptOf(answers ...*scenario.Answer) (script model.Script) {
	for _, answer := range answers {
		script.Text = cmp.Or(answer.Text, script.Text)
		if answer.Tools != nil {
			script.Tools = nil
		}
		for _, tool := range answer.Tools {
			arguments, _ := tool.Arguments.Plain().(map[string]any)
			script.Tools = append(script.Tools, model.Tool{Name: tool.Name, Arguments: arguments})
		}
	}
	return script
}

// useModel bases the response on a model's reply. It returns the fields of that reply, which a stream does not use.
func (r *reply) useModel(call call, generated model.Reply) map[string]any {
	if call.Fields["stream"] == true {
		r.headers["Content-Type"] = eventStream
		r.body = []byte(generated.Stream)
	}
	return generated.Fields
}

// tokensOf returns what a provider bills for an accepted call with `does: generate`, or nil if that is unknown.
func tokensOf(call call, r reply) *history.Tokens {
	usage, isReported := model.UsageIn(string(r.body))
	if !isReported {
		if _, isModeled := call.modelAPI(); !isModeled {
			return nil
		}
		usage = model.DefaultUsage // the request has not asked for it, or the scenario keeps the reply away
	}
	return &history.Tokens{Input: usage.Input, Output: usage.Output}
}
