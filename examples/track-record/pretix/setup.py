"""Migrates, then adds an event, an API token, and a voucher that may be used once."""
import gc
from datetime import timedelta

import django
from django.core.management import call_command

gc.set_threshold(200_000)
django.setup()
call_command("migrate", skip_checks=True)

from django.utils.timezone import now
from django_scopes import scopes_disabled
from pretix.base.models import Organizer

with scopes_disabled():
    acme = Organizer.objects.create(name="Acme", slug="acme")
    team = acme.teams.create(name="API", all_events=True, all_event_permissions=True)
    team.tokens.create(name="API", token="only-for-this-example")
    event = acme.events.create(name="Fair", slug="fair", currency="EUR", date_from=now() + timedelta(days=365), live=True)
    ticket = event.items.create(id=1, name="Ticket", default_price=49)
    event.quotas.create(name="Seats", size=100).items.add(ticket)
    event.vouchers.create(code="ONLYONCE", item=ticket, max_usages=1, price_mode="percent", value=50)
