"""Each way to let a language model call a tool, and then answer: with and without a stream."""
import json

import anthropic
import openai

QUESTION = {"role": "user", "content": "Hello"}
SCHEMA = {"type": "object"}


def chat(name, ask):
    request = {"model": "gpt", "tools": [{"type": "function", "function": {"name": "weather", "parameters": SCHEMA}}]}
    first = ask(**request, messages=[QUESTION]).choices[0].message
    (call,) = first.tool_calls
    second = ask(**request, messages=[QUESTION, first, {"role": "tool", "tool_call_id": call.id, "content": "rain"}])
    print(name, call.function.name, json.loads(call.function.arguments)["city"], second.choices[0].message.content)


def response(name, ask):
    request = {"model": "gpt", "tools": [{"type": "function", "name": "weather", "parameters": SCHEMA}]}
    first = ask(**request, input=[QUESTION])
    (call,) = first.output
    result = {"type": "function_call_output", "call_id": call.call_id, "output": "rain"}
    second = ask(**request, previous_response_id=first.id, input=[result])
    print(name, call.name, json.loads(call.arguments)["city"], second.output_text)


def message(name, ask):
    request = {"model": "claude", "max_tokens": 100, "tools": [{"name": "weather", "input_schema": SCHEMA}]}
    (call,) = ask(**request, messages=[QUESTION]).content
    result = {"role": "user", "content": [{"type": "tool_result", "tool_use_id": call.id, "content": "rain"}]}
    second = ask(**request, messages=[QUESTION, {"role": "assistant", "content": [call]}, result])
    print(name, call.name, call.input["city"], second.content[0].text)


def streamed(begin, get_result):
    def ask(**request):
        with begin(**request) as stream:
            return getattr(stream, get_result)()
    return ask


gpt = openai.OpenAI(api_key="key", max_retries=0)
chat("chat", gpt.chat.completions.create)
chat("chat stream", streamed(gpt.chat.completions.stream, "get_final_completion"))
response("response", gpt.responses.create)
response("response stream", streamed(gpt.responses.stream, "get_final_response"))
claude = anthropic.Anthropic(api_key="key", max_retries=0)
message("message", claude.messages.create)
message("message stream", streamed(claude.messages.stream, "get_final_message"))
