// The shop's pages. It asks billing for each charge, and queues refunds for it.
import { randomUUID } from "node:crypto";
import express from "express";
import Redis from "ioredis";
import pg from "pg";

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
const queue = new Redis(process.env.REDIS_URL);
const app = express().use(express.urlencoded(), express.json());

app.get("/", (_, res) =>
  res.send(`<link rel="icon" href="data:,"><form method="post" action="/orders">
    <input type="hidden" name="token" value="${randomUUID()}"><button>Buy for 49 EUR</button></form>`));

app.post("/orders", async ({ body: { token } }, res) => {
  await db.query("insert into orders (token, cents) values ($1, 4900) on conflict do nothing", [token]);
  const { rows: [order] } = await db.query("select * from orders where token = $1", [token]);
  if (order.status === "new") {
    const reply = await fetch("http://localhost:4000/charges", {
      method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(order),
      signal: AbortSignal.timeout(20_000),
    });
    if (!reply.ok) return res.status(502).send("Please try again.");
    await db.query("update orders set status = 'paid', payment = $2 where token = $1", [token, (await reply.json()).id]);
  }
  res.send("<h1>Thank you</h1>");
});

app.post("/orders/:token/refund", async ({ params: { token } }, res) => {
  await db.query("update orders set status = 'refunding' where token = $1 and status = 'paid'", [token]);
  await queue.lpush("refunds", token);
  res.sendStatus(202);
});

app.post("/webhooks/stripe", async ({ body: event }, res) => {
  await db.query("insert into disputes values ($1, $2) on conflict do nothing", [event.id, event.payment]);
  res.sendStatus(200);
});

app.listen(3000);
