// The only service that talks to Stripe. It charges when the shop asks, and refunds what it finds in the queue.
import express from "express";
import Redis from "ioredis";
import pg from "pg";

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
  res.json(await stripe("payment_intents", { amount: order.cents, currency: "eur", confirm: true }));
}).listen(4000);

for (;;) {
  const [, token] = await queue.brpop("refunds", 0);
  const { rows: [order] } = await db.query("select * from orders where token = $1 and status = 'refunding'", [token]);
  if (!order) continue;
  await stripe("refunds", { payment_intent: order.payment, amount: order.cents }, { "idempotency-key": `refund-${token}` });
  await db.query("update orders set status = 'refunded' where token = $1", [token]);
}
