// Each way to ask a language model: with and without a stream.
const OpenAI = require('openai');
const Anthropic = require('@anthropic-ai/sdk');

async function main() {
  const messages = [{ role: 'user', content: 'Hello' }];
  const openai = new OpenAI({ apiKey: 'key', maxRetries: 0 });
  const chat = { model: 'gpt', messages };
  console.log('chat', (await openai.chat.completions.create(chat)).choices[0].message.content);
  console.log('chat stream', await openai.chat.completions.stream(chat).finalContent());
  const question = { model: 'gpt', input: 'Hello' };
  console.log('response', (await openai.responses.create(question)).output_text);
  console.log('response stream', (await openai.responses.stream(question).finalResponse()).output[0].content[0].text);
  console.log('embedding', (await openai.embeddings.create(question)).data[0].embedding.join());
  console.log('flagged', (await openai.moderations.create(question)).results[0].flagged);

  const anthropic = new Anthropic({ apiKey: 'key', maxRetries: 0 });
  const message = { model: 'claude', max_tokens: 100, messages };
  console.log('message', (await anthropic.messages.create(message)).content[0].text);
  console.log('message stream', await anthropic.messages.stream(message).finalText());
  console.log('tokens', (await anthropic.messages.countTokens(chat)).input_tokens);
}

main();
