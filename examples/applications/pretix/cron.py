"""Stands for pretix's cron job, which takes up stuck mails and webhooks. It starts Django only once."""
import time

import django
from django.core.management import call_command

django.setup()
while True:
    time.sleep(1800)
    call_command("runperiodic")
