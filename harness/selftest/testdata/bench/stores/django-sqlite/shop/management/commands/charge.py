# Claims an order for five minutes, charges it, and adds its amount to what the customer has spent.
import os, time, requests
from datetime import timedelta
from django.core.management import BaseCommand
from django.db import connection, transaction
from django.db.models import F, Q
from django.utils.timezone import now
from shop.models import Customer, Order

FIXED = os.environ.get("FIXED") == "1"

def charge(order):
    reply = requests.post("https://api.stripe.com/v1/charges", {"amount": order.amount_cents, "currency": "eur"},
                          headers={"Idempotency-Key": f"order-{order.pk}"}, auth=("sk_test", ""), timeout=20)
    reply.raise_for_status()
    with transaction.atomic():
        is_first = Order.objects.filter(pk=order.pk, paid_at=None).update(paid_at=now())
        if is_first or not FIXED:
            Customer.objects.filter(pk=order.customer_id).update(spent_cents=F("spent_cents") + order.amount_cents)

class Command(BaseCommand):
    def handle(self, **options):
        connection.cursor().execute("pragma journal_mode = wal")
        while True:
            due = Order.objects.filter(Q(claimed_at=None) | Q(claimed_at__lt=now() - timedelta(minutes=5)), paid_at=None)
            order = due.first()
            if order and due.filter(pk=order.pk).update(claimed_at=now()):
                try:
                    charge(order)
                except requests.RequestException as error:
                    print(error)
            time.sleep(1)
