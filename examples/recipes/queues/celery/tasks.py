"""The shop's tasks. BUG enables a bug: see ../README.md."""

import logging
import os
import time
from pathlib import Path

import psycopg
import stripe
from celery import Celery, Task
from psycopg.rows import namedtuple_row

BUG = os.environ.get("BUG")
stripe.api_key = os.environ["STRIPE_KEY"]  # the SDK retries each call twice


class Retried(Task):
    autoretry_for = (Exception,)
    retry_backoff = 5
    max_retries = 20


app = Celery("shop", broker=os.environ["BROKER_URL"], task_cls=Retried)
app.conf.broker_transport_options = {"confirm_publish": True}
app.conf.task_acks_late = BUG != "acks-early"
app.conf.task_reject_on_worker_lost = True


def transaction():
    """Commits at the end of its `with` block, unless that raises."""
    return psycopg.connect(os.environ["DATABASE_URL"], row_factory=namedtuple_row)


with transaction() as migration:
    migration.execute(Path("schema.sql").read_text())


@app.task
def charge(order_id):
    order = find_order(order_id)
    if order is None or order.status != "new":
        return
    status = pay(order)
    with transaction() as tx:
        # The broker may have given the task to another worker, which may have finished the order.
        saved = tx.execute("update orders set status = %s where id = %s and status = 'new'", [status, order.id])
        if status == "paid" and (saved.rowcount == 1 or BUG == "trusts-lease"):
            add_spent(tx, order)


def find_order(order_id):
    try:
        with transaction() as tx:
            return tx.execute("select * from orders where id = %s", [order_id]).fetchone()
    except psycopg.Error:
        if BUG == "error-as-missing":
            return None
        raise


def pay(order):
    try:
        stripe.PaymentIntent.create(
            amount=order.cents, currency="eur", customer=order.customer, payment_method="pm_card_visa",
            confirm=True, off_session=True, description=f"order {order.id}",
            idempotency_key=None if BUG == "no-key" else f"order-{order.id}",
        )
    except stripe.CardError:
        return "declined"
    except stripe.StripeError as error:
        if BUG != "ignores-error":
            raise
        logging.error(error)
    return "paid"


def add_spent(tx, order):
    upsert = "insert into customers values (%s, %s) on conflict (id) do update set spent = "
    if BUG == "lost-update":
        row = tx.execute("select spent from customers where id = %s", [order.customer]).fetchone()
        tx.execute(upsert + "excluded.spent", [order.customer, (row.spent if row else 0) + order.cents])
    else:
        tx.execute(upsert + "customers.spent + excluded.spent", [order.customer, order.cents])


@app.task
def report(report_id):
    time.sleep(45)  # stands for long work, during which the worker sends heartbeats
    with transaction() as tx:
        tx.execute("insert into reports select %s, coalesce(sum(spent), 0) from customers on conflict do nothing", [report_id])
