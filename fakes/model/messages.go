package model

import (
	"maps"
	"strings"
)

// This file has Anthropic's messages: https://docs.anthropic.com/en/api/messages.

func finishedMessageTools(request object) (count int) {
	for _, each := range objectsIn(request["messages"]) {
		results := 0
		for _, block := range objectsIn(each["content"]) {
			if block["type"] == "tool_result" {
				results++
			}
		}
		count += results
		if each["role"] == "user" && results == 0 { // results have that role too
			count = 0
		}
	}
	return count
}

func message(t turn, _ object) Reply {
	reason := "end_turn"
	emptyBlock := object{"type": "text", "text": ""}
	block := object{"type": "text", "text": t.text}
	if t.tool != nil {
		reason = "tool_use"
		emptyBlock = object{"type": "tool_use", "id": t.toolID, "name": t.tool.Name, "input": object{}}
		block = maps.Clone(emptyBlock)
		block["input"] = t.arguments()
	}
	begun := object{
		"id": t.id, "type": "message", "role": "assistant", "model": t.model, "content": []any{},
		"stop_reason": nil, "stop_sequence": nil, "usage": object{"input_tokens": DefaultUsage.Input, "output_tokens": 0},
	}
	whole := maps.Clone(begun)
	whole["content"] = []any{block}
	whole["stop_reason"] = reason
	whole["usage"] = object{"input_tokens": DefaultUsage.Input, "output_tokens": DefaultUsage.Output}

	events := []string{
		namedEvent("message_start", object{"message": begun}),
		namedEvent("content_block_start", object{"index": 0, "content_block": emptyBlock}),
	}
	for _, part := range t.deltas() {
		delta := object{"type": "text_delta", "text": part}
		if t.tool != nil {
			delta = object{"type": "input_json_delta", "partial_json": part}
		}
		events = append(events, namedEvent("content_block_delta", object{"index": 0, "delta": delta}))
	}
	events = append(events,
		namedEvent("content_block_stop", object{"index": 0}),
		namedEvent("message_delta", object{
			"delta": object{"stop_reason": reason, "stop_sequence": nil}, "usage": object{"output_tokens": DefaultUsage.Output},
		}),
		namedEvent("message_stop", object{}),
	)
	return Reply{Fields: whole, Stream: strings.Join(events, "")}
}
