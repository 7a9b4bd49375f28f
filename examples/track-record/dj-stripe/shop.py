"""A site with one webhook handler, which records each of its runs. `python shop.py` creates the tables and the endpoint."""
import os
import django, stripe
from django.conf import settings

stripe.ca_bundle_path = os.environ["SSL_CERT_FILE"]  # lostreply does not find the bundle of a release in .cache
KEY = "sk_test_" + "a" * 24
settings.configure(
    SECRET_KEY="only-for-tests", ALLOWED_HOSTS=["*"], USE_TZ=True, ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth", "djstripe"],
    MIGRATION_MODULES=dict.fromkeys(["contenttypes", "auth", "djstripe"]),  # its migrations take minutes
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "shop", "USER": "shop", "HOST": "db"}},
    STRIPE_LIVE_MODE=False, STRIPE_TEST_SECRET_KEY=KEY, DJSTRIPE_FOREIGN_KEY_TO_FIELD="id")
django.setup()

from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.urls import include, path
from djstripe.event_handlers import djstripe_receiver
from djstripe.models import Account, APIKey, WebhookEndpoint

urlpatterns = [path("stripe/", include("djstripe.urls", namespace="djstripe"))]
application = get_wsgi_application()


@djstripe_receiver("customer.created")
def welcome(sender, event, **_):
    connection.cursor().execute("insert into handled values (%s)", [event.id])


if __name__ == "__main__":
    call_command("migrate", run_syncdb=True, verbosity=0)
    connection.cursor().execute("create table handled (event text)")
    own = {"livemode": False, "djstripe_owner_account": Account.objects.create(id="acct_1", livemode=False)}
    APIKey.objects.create(secret=KEY, type="secret", **own)
    WebhookEndpoint.objects.create(id="we_1", djstripe_uuid="11111111-1111-1111-1111-111111111111", status="enabled",
                                   secret="whsec_onlyfortests", enabled_events=["*"], url="http://localhost:8000/", **own)
