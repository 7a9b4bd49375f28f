# A worker and its model in one file, following https://docs.djangoproject.com/en/3.2/topics/db/
import os, sys, time, urllib.request
import django
from django.conf import settings
from django.db import connection, models, transaction
from urllib.parse import urlparse

url = urlparse(os.environ["DATABASE_URL"])
settings.configure(DATABASES={"default": {
    "ENGINE": "django.db.backends.postgresql", "NAME": url.path[1:],
    "HOST": url.hostname, "PORT": url.port or 5432, "USER": url.username, "PASSWORD": url.password}})
django.setup()


class Order(models.Model):
    state = models.CharField(max_length=20, default="new")

    class Meta:
        app_label = "shop"


if sys.argv[1:] == ["migrate"]:
    with connection.schema_editor() as editor:
        editor.create_model(Order)
    sys.exit()
while True:
    with transaction.atomic():
        order = Order.objects.select_for_update(skip_locked=True).filter(state="new").first()
        if order:
            urllib.request.urlopen("https://api.parcels.example/parcels", data=b"order=%d" % order.id)
            order.state = "sent"
            order.save()
    if not order:
        time.sleep(1)
