// Runs the jobs, five at a time. A job that throws is retried. BUG enables a bug: see ../README.md.
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "bullmq";
import Stripe from "stripe";
import { db, transaction } from "./db.js";

const { BUG, REDIS_URL, STRIPE_KEY } = process.env;
const stripe = new Stripe(STRIPE_KEY); // it retries each call twice

async function charge({ id }) {
  const order = await findOrder(id);
  if (order?.status !== "new") return;
  const status = await pay(order);
  await transaction(async (tx) => {
    // The job's lock may have expired, and another worker may have finished the order.
    const { rowCount } = await tx.query("update orders set status = $2 where id = $1 and status = 'new'", [id, status]);
    if (rowCount === 0 && BUG !== "trusts-lease") return;
    if (status === "paid") await addSpent(tx, order);
  });
}

async function findOrder(id) {
  try {
    return (await db.query("select * from orders where id = $1", [id])).rows[0];
  } catch (error) {
    if (BUG !== "error-as-missing") throw error;
  }
}

async function pay({ id, customer, cents }) {
  try {
    await stripe.paymentIntents.create(
      { amount: cents, currency: "eur", customer, payment_method: "pm_card_visa", confirm: true, off_session: true, description: `order ${id}` },
      BUG === "no-key" ? undefined : { idempotencyKey: `order-${id}` },
    );
  } catch (error) {
    if (error.type === "StripeCardError") return "declined";
    if (BUG !== "ignores-error") throw error;
    console.error(error.message);
  }
  return "paid";
}

async function addSpent(tx, { customer, cents }) {
  if (BUG === "lost-update") {
    const { rows } = await tx.query("select spent from customers where id = $1", [customer]);
    const spent = (rows[0]?.spent ?? 0) + cents;
    return tx.query("insert into customers values ($1, $2) on conflict (id) do update set spent = $2", [customer, spent]);
  }
  return tx.query("insert into customers values ($1, $2) on conflict (id) do update set spent = customers.spent + $2", [customer, cents]);
}

async function report({ id }) {
  await sleep(45_000); // stands for long work, during which BullMQ renews the job's lock of 30 s
  await db.query("insert into reports select $1, coalesce(sum(spent), 0) from customers on conflict do nothing", [id]);
}

const jobs = { charge, report };
const worker = new Worker("shop", (job) => jobs[job.name](job.data), { connection: { url: REDIS_URL }, concurrency: 5 });
worker.on("error", console.error).on("failed", (job, error) => console.error(job?.id, error.message));
process.on("SIGTERM", () => worker.close().then(() => process.exit()));
