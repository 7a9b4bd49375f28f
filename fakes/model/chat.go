package model

import "strings"

// This file has OpenAI's chat completions: https://platform.openai.com/docs/api-reference/chat.

func finishedChatTools(request object) (count int) {
	for _, each := range objectsIn(request["messages"]) {
		switch each["role"] {
		case "user":
			count = 0
		case "tool":
			count++
		}
	}
	return count
}

func chatCompletion(t turn, request object) Reply {
	usage := object{
		"prompt_tokens": DefaultUsage.Input, "completion_tokens": DefaultUsage.Output,
		"total_tokens": DefaultUsage.Input + DefaultUsage.Output,
	}
	reason := "stop"
	if t.tool != nil {
		reason = "tool_calls"
	}
	envelope := func(kind string, choices ...any) object {
		return object{"id": t.id, "object": kind, "created": created, "model": t.model, "choices": append([]any{}, choices...)}
	}
	whole := envelope("chat.completion", object{"index": 0, "finish_reason": reason, "message": t.chatMessage(t.content())})
	whole["usage"] = usage

	var stream strings.Builder
	add := func(chunk object) { stream.WriteString("data: " + encode(chunk) + "\n\n") }
	addDelta := func(delta object, reason any) {
		add(envelope("chat.completion.chunk", object{"index": 0, "delta": delta, "finish_reason": reason}))
	}
	addDelta(t.chatMessage(""), nil)
	for _, part := range t.deltas() {
		if t.tool == nil {
			addDelta(object{"content": part}, nil)
		} else {
			addDelta(object{"tool_calls": []any{object{"index": 0, "function": object{"arguments": part}}}}, nil)
		}
	}
	addDelta(object{}, reason)
	options, _ := request["stream_options"].(object)
	if options["include_usage"] == true {
		last := envelope("chat.completion.chunk")
		last["usage"] = usage
		add(last)
	}
	return Reply{Fields: whole, Stream: stream.String() + "data: [DONE]\n\n"}
}

// chatMessage returns the assistant's message, with some content as its text or as the arguments of its tool.
func (t turn) chatMessage(content string) object {
	if t.tool == nil {
		return object{"role": "assistant", "content": content, "refusal": nil}
	}
	call := object{"index": 0, "id": t.toolID, "type": "function", "function": object{"name": t.tool.Name, "arguments": content}}
	return object{"role": "assistant", "content": nil, "refusal": nil, "tool_calls": []any{call}}
}
