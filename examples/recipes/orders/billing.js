// The only service that talks to Stripe. It charges when the shop asks, and refunds what it finds in the queue.
// BUG turns one of two usual mistakes on.
import express from "express";
import Redis from "ioredis";
import pg from "pg";

const { BUG } = process.env;
const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const queue = new Redis(process.env.REDIS_URL);

async function stripe(path, fields, headers) {
  const reply = await fetch(`https://api.stripe.com/v1/${path}`, {
    method: "POST", body: new URLSearchParams(fields), headers, signal: AbortSignal.timeout(10_000),
  });
  if (!reply.ok) throw new Error(`Stripe replies ${reply.status}`);
  return reply.json();
}

express().use(express.json()).post("/charges", async ({ body: order }, res) => {
  const headers = BUG === "no-key" ? {} : { "idempotency-key": `charge-${order.token}` };
  res.json(await stripe("payment_intents", { amount: order.cents, currency: "eur", confirm: true }, headers));
}).listen(4000);

async function refund(token) {
  const { rows: [order] } = await db.query("select * from orders where token = $1 and status = 'refunding'", [token]);
  if (!order) return;
  await stripe("refunds", { payment_intent: order.payment, amount: order.cents }, { "idempotency-key": `refund-${token}` });
  await db.query("update orders set status = 'refunded' where token = $1", [token]);
}

// A token stays in the queue until its refund is saved. An error ends the process, and its supervisor restarts it.
for (;;) {
  const token = BUG === "pops-first" ? (await queue.brpop("refunds", 0))[1] : await queue.brpoplpush("refunds", "refunds", 0);
  await refund(token);
  await queue.lrem("refunds", 1, token);
}
