"""Migrates, then adds an event, an API token, a webhook for refunds, and two orders paid by gift card."""
import gc
import os
from datetime import timedelta

import django
from django.core.management import call_command

gc.set_threshold(200_000)
django.setup()
call_command("migrate", skip_checks=True)

from django.db import transaction
from django.utils.timezone import now
from django_scopes import scopes_disabled
from pretix.base.models import Organizer
from pretix.base.settings import GlobalSettingsObject

with scopes_disabled(), transaction.atomic():
    GlobalSettingsObject().settings.update_check_perform = False
    later = now() + timedelta(days=365)
    acme = Organizer.objects.create(name="Acme", slug="acme")
    acme.teams.create(name="API", all_events=True, all_event_permissions=True).tokens.create(name="API", token="only-for-this-example")
    hook = acme.webhooks.create(target_url="https://books.example.com/refunds", all_events=True)
    hook.listeners.create(action_type="pretix.event.order.refund.done")
    event = acme.events.create(name="Fair", slug="fair", currency="EUR", date_from=later, live=True)
    event.settings.payment_term_expire_automatically = "EXPIRE" in os.environ
    event.settings.mail_days_order_expire_warning = 0
    ticket = event.items.create(id=1, name="Ticket", default_price=49)
    event.quotas.create(name="Seats", size=100).items.add(ticket)
    for n in (1, 2):
        order = event.orders.create(code=f"CARD{n}", email=f"holder-{n}@example.com", status="p", total=49, locale="en", datetime=now(),
                                    expires=later, sales_channel=acme.sales_channels.get(identifier="web"))
        order.all_positions.create(item=ticket, price=49)
        order.create_transactions(is_new=True)
        card = acme.issued_gift_cards.create(currency="EUR", secret=f"GIFTCARD{n}")
        payment = order.payments.create(provider="giftcard", state="confirmed", amount=49, info=f'{{"gift_card": {card.pk}}}')
        card.transactions.create(value=100, acceptor=acme)
        card.transactions.create(value=-49, acceptor=acme, order=order, payment=payment)
