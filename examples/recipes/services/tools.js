// Each way to let a language model call a tool, and then answer: with and without a stream.
const OpenAI = require('openai');
const Anthropic = require('@anthropic-ai/sdk');

const question = { role: 'user', content: 'Hello' };
const schema = { type: 'object' };

async function chat(name, ask) {
  const request = { model: 'gpt', tools: [{ type: 'function', function: { name: 'weather', parameters: schema } }] };
  const first = (await ask({ ...request, messages: [question] })).choices[0].message;
  const [call] = first.tool_calls;
  const second = await ask({ ...request, messages: [question, first, { role: 'tool', tool_call_id: call.id, content: 'rain' }] });
  console.log(name, call.function.name, JSON.parse(call.function.arguments).city, second.choices[0].message.content);
}

async function response(name, ask) {
  const request = { model: 'gpt', tools: [{ type: 'function', name: 'weather', parameters: schema }] };
  const first = await ask({ ...request, input: [question] });
  const [call] = first.output;
  const input = [{ type: 'function_call_output', call_id: call.call_id, output: 'rain' }];
  const second = await ask({ ...request, previous_response_id: first.id, input });
  console.log(name, call.name, JSON.parse(call.arguments).city, second.output[0].content[0].text);
}

async function message(name, ask) {
  const request = { model: 'claude', max_tokens: 100, tools: [{ name: 'weather', input_schema: schema }] };
  const { content } = await ask({ ...request, messages: [question] });
  const result = { role: 'user', content: [{ type: 'tool_result', tool_use_id: content[0].id, content: 'rain' }] };
  const second = await ask({ ...request, messages: [question, { role: 'assistant', content }, result] });
  console.log(name, content[0].name, content[0].input.city, second.content[0].text);
}

async function main() {
  const openai = new OpenAI({ apiKey: 'key', maxRetries: 0 });
  await chat('chat', (request) => openai.chat.completions.create(request));
  await chat('chat stream', (request) => openai.chat.completions.stream(request).finalChatCompletion());
  await response('response', (request) => openai.responses.create(request));
  await response('response stream', (request) => openai.responses.stream(request).finalResponse());
  const anthropic = new Anthropic({ apiKey: 'key', maxRetries: 0 });
  await message('message', (request) => anthropic.messages.create(request));
  await message('message stream', (request) => anthropic.messages.stream(request).finalMessage());
}

main();
