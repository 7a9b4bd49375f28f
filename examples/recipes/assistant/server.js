// An assistant that streams its answer, bills its tokens, and may send an email. BUG switches a mistake on.
import http from 'node:http';
import { json } from 'node:stream/consumers';
import OpenAI from 'openai';
import pg from 'pg';

const bug = (name) => process.env.BUG === name;
const ESTIMATE = 100; // credits for a call whose usage never arrives
const tools = [{ type: 'function', function: { name: 'send_email', parameters: { type: 'object' } } }];

// The provider bills each of the SDK's own retries, but reports only the usage of the last one.
const openai = new OpenAI({ apiKey: 'key', maxRetries: bug('sdk-retries') ? 2 : 0 });
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
db.on('error', console.error);

async function reserve() {
  const { rows } = await db.query(
    'with debit as (update users set credits = credits - $1) insert into bills (credits) values ($1) returning id', [ESTIMATE]);
  return rows[0].id;
}

function settle(bill, credits) {
  return db.query(
    `with bill as (update bills set credits = $2, status = 'settled' where id = $1 and status = 'reserved' returning 1)
     update users set credits = credits + $3 - $2 from bill`, [bill, credits, ESTIMATE]);
}

function settleAbandoned() {
  db.query("update bills set status = 'settled' where status = 'reserved' and created < now() - interval '10 minutes'")
    .catch(console.error);
}

// Returns the model's next message, and passes its text to onText as it comes.
async function generate(messages, onText) {
  const bill = await reserve();
  let credits = bug('free-when-cut') ? 0 : ESTIMATE;
  try {
    const stream = await openai.chat.completions.create(
      { model: 'gpt', messages, tools, stream: true, stream_options: { include_usage: true } },
      { signal: AbortSignal.timeout(20_000) }, // the SDK's own timeout ends with the headers
    );
    const message = { role: 'assistant', content: '' };
    let isFinished = false;
    for await (const { choices: [choice], usage } of stream) {
      credits = usage?.total_tokens ?? credits;
      isFinished ||= Boolean(choice?.finish_reason);
      const { content, tool_calls: [call] = [] } = choice?.delta ?? {};
      if (content) {
        message.content += content;
        onText(content);
      }
      if (call?.id) message.tool_calls = [call];
      else if (call) message.tool_calls[0].function.arguments += call.function.arguments;
    }
    // The SDK raises no error if the stream just ends.
    if (!isFinished && !bug('saves-half')) throw new Error('the stream has ended too early');
    return message;
  } catch (error) {
    if (error.status && error.status !== 504) credits = 0; // after a gateway's timeout, the call may still be billed
    throw error;
  } finally {
    await settle(bill, credits);
  }
}

async function sendEmail(key, { to }) {
  const response = await fetch('https://api.resend.com/emails', {
    method: 'POST',
    headers: { Authorization: 'Bearer re_key', 'Content-Type': 'application/json', 'Idempotency-Key': key },
    body: JSON.stringify({ from: 'assistant@example.com', to, subject: 'Your offer', text: 'We accept.' }),
    signal: AbortSignal.timeout(10_000),
  });
  if (!response.ok) throw new Error(`Resend replied with ${response.status}`);
  return (await response.json()).id;
}

// The client chooses the chat's ID, so that it can retry.
async function chat({ id, question }, onText) {
  const { rows: [saved] } = await db.query('select answer from chats where id = $1', [id]);
  if (saved) return onText(saved.answer);
  const messages = [{ role: 'user', content: question }];
  for (let turn = 1; ; turn++) {
    const message = await generate(messages, onText);
    const [call] = message.tool_calls ?? [];
    if (!call) return db.query('insert into chats values ($1, $2) on conflict do nothing', [id, message.content]);
    // When a retry asks the model again, the same tool call has another ID.
    const key = bug('key-from-model') ? call.id : `${id}-${turn}`;
    const result = await sendEmail(key, JSON.parse(call.function.arguments));
    messages.push(message, { role: 'tool', tool_call_id: call.id, content: result });
  }
}

if (!bug('stays-reserved')) setInterval(settleAbandoned, 10 * 60_000);

http.createServer(async (request, response) => {
  response.setHeader('Content-Type', 'text/event-stream');
  try {
    await chat(await json(request), (text) => response.write(`data: ${JSON.stringify(text)}\n\n`));
    response.end('data: [DONE]\n\n');
  } catch (error) {
    console.error(error.message);
    // After its status, a response can show an error only by breaking off, or by an event that the client knows.
    if (response.headersSent) response.destroy();
    else response.writeHead(503).end();
  }
}).listen(3000);
