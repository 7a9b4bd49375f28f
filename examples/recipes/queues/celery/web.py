"""Accepts orders and requests for reports, and enqueues a task for each. BUG enables a bug: see ../README.md."""

import threading
import time

import psycopg
from flask import Flask, request

from tasks import BUG, charge, report, transaction

app = Flask(__name__)


# The client chooses the ID, and repeats a request that fails. That also enqueues the task of an order that was only saved.
@app.post("/orders")
def create_order():
    order = request.json
    with transaction() as tx:
        tx.execute("insert into orders (id, customer, cents) values (%(id)s, %(customer)s, %(cents)s) on conflict do nothing", order)
        if BUG == "enqueues-early":
            charge.delay(order["id"])
    if BUG != "enqueues-early":
        charge.delay(order["id"])
    return "", 202


@app.post("/reports")
def create_report():
    report.delay(request.json["id"])
    return "", 202


def log_backlog():
    """A metric, for an alert on the backlog."""
    while True:
        time.sleep(60)
        try:
            with transaction() as tx:
                print("backlog", tx.execute("select count(*) from orders where status = 'new'").fetchone()[0])
        except psycopg.Error as error:
            print(error)


threading.Thread(target=log_backlog, daemon=True).start()
