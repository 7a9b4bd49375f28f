// Accepts orders and requests for reports, and enqueues a job for each. BUG enables a bug: see ../README.md.
import { Queue } from "bullmq";
import express from "express";
import { db, transaction } from "./db.js";

const { BUG, REDIS_URL } = process.env;
const queue = new Queue("shop", {
  connection: { url: REDIS_URL, enableOfflineQueue: false }, // without Redis, a request fails and does not wait
  defaultJobOptions: { attempts: 10, backoff: { type: "exponential", delay: 5000 } },
}).on("error", console.error);
await queue.waitUntilReady();

const app = express().use(express.json());

// The client chooses the ID, and repeats a request that fails. That also enqueues the job of an order that was only saved.
app.post("/orders", async ({ body: { id, customer, cents } }, res) => {
  const enqueue = () => queue.add("charge", { id }, { jobId: `charge-${id}` });
  await transaction(async (tx) => {
    await tx.query("insert into orders (id, customer, cents) values ($1, $2, $3) on conflict do nothing", [id, customer, cents]);
    if (BUG === "enqueues-early") await enqueue();
  });
  if (BUG !== "enqueues-early") await enqueue();
  res.sendStatus(202);
});

app.post("/reports", async ({ body: { id } }, res) => {
  await queue.add("report", { id }, { jobId: `report-${id}` });
  res.sendStatus(202);
});

app.listen(3000);

// A metric, for an alert on the backlog.
setInterval(() => {
  db.query("select count(*) from orders where status = 'new'").then(({ rows }) => console.log("backlog", rows[0].count), console.error);
}, 60_000);
