"""An OAuth 2 provider with the default settings. Run this file to create the tables, a client and a refresh token."""
from datetime import timedelta

from django.conf import settings
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.urls import include, path
from django.utils.timezone import now

settings.configure(
    SECRET_KEY="only-for-this-example",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes", "oauth2_provider"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "provider"}},
)
application = get_wsgi_application()
urlpatterns = [path("o/", include("oauth2_provider.urls"))]

if __name__ == "__main__":
    from django.contrib.auth.models import User
    from oauth2_provider.models import AccessToken, Application, RefreshToken

    call_command("migrate")
    owner = {
        "user": User.objects.create(username="ada"),
        "application": Application.objects.create(
            client_id="app", client_type="public", authorization_grant_type="authorization-code"
        ),
    }
    token = AccessToken.objects.create(token="access-1", scope="read", expires=now() + timedelta(hours=1), **owner)
    RefreshToken.objects.create(token="refresh-1", access_token=token, **owner)
