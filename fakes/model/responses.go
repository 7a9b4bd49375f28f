package model

import (
	"fmt"
	"maps"
	"strings"
)

// This file has OpenAI's responses: https://platform.openai.com/docs/api-reference/responses.

func finishedResponseTools(request object) (count int) {
	for _, each := range objectsIn(request["input"]) {
		if each["role"] == "user" {
			count = 0
		}
		if each["type"] == "function_call_output" {
			// With previous_response_id, a request has only the last result. Its ID says which one that is.
			number := 0
			_, _ = fmt.Sscanf(fmt.Sprint(each["call_id"]), "call_%d_", &number)
			count = max(count+1, number)
		}
	}
	return count
}

func response(t turn, _ object) Reply {
	begun := object{
		"id": t.id, "object": "response", "created_at": created, "model": t.model, "status": "in_progress", "output": []any{},
	}
	item := t.outputItem(true)
	whole := maps.Clone(begun)
	whole["status"] = "completed"
	whole["error"] = nil
	whole["output"] = []any{item}
	whole["usage"] = object{
		"input_tokens": DefaultUsage.Input, "output_tokens": DefaultUsage.Output,
		"total_tokens": DefaultUsage.Input + DefaultUsage.Output,
	}

	var events []string
	add := func(name string, data object) {
		data["sequence_number"] = len(events)
		events = append(events, namedEvent("response."+name, data))
	}
	addToItem := func(name, field string, value any) {
		add(name, object{"item_id": item["id"], "output_index": 0, "content_index": 0, field: value})
	}
	add("created", object{"response": begun})
	add("output_item.added", object{"output_index": 0, "item": t.outputItem(false)})
	if t.tool == nil {
		addToItem("content_part.added", "part", outputText(""))
		for _, part := range t.deltas() {
			addToItem("output_text.delta", "delta", part)
		}
		addToItem("output_text.done", "text", t.text)
		addToItem("content_part.done", "part", outputText(t.text))
	} else {
		for _, part := range t.deltas() {
			addToItem("function_call_arguments.delta", "delta", part)
		}
		addToItem("function_call_arguments.done", "arguments", t.content())
	}
	add("output_item.done", object{"output_index": 0, "item": item})
	add("completed", object{"response": whole})
	return Reply{Fields: whole, Stream: strings.Join(events, "")}
}

// outputItem returns the turn's message or function call, which is empty unless it is completed.
func (t turn) outputItem(isCompleted bool) object {
	item := object{"id": "msg_" + t.id, "type": "message", "role": "assistant", "content": []any{}}
	if t.tool != nil {
		item = object{"id": "fc_" + t.id, "type": "function_call", "call_id": t.toolID, "name": t.tool.Name, "arguments": ""}
	}
	item["status"] = "in_progress"
	if !isCompleted {
		return item
	}
	item["status"] = "completed"
	if t.tool == nil {
		item["content"] = []any{outputText(t.text)}
	} else {
		item["arguments"] = t.content()
	}
	return item
}

func outputText(text string) object {
	return object{"type": "output_text", "text": text, "annotations": []any{}}
}
