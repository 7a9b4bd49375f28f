import oscar
from oscar.defaults import *

SECRET_KEY = 'only-for-this-example'
DEBUG, SITE_ID, ROOT_URLCONF, STATIC_URL, MEDIA_URL = True, 1, 'urls', '/static/', '/media/'
MEDIA_ROOT = 'media'
DEFAULT_AUTO_FIELD = 'django.db.models.AutoField'
INSTALLED_APPS = ['checkout.WithStripe' if name.endswith('.CheckoutConfig') else name for name in oscar.INSTALLED_APPS]
INSTALLED_APPS += ['sorl.thumbnail', 'oscar_stripe_sca']
MIDDLEWARE = [
    'django.contrib.sessions.middleware.SessionMiddleware',
    'django.middleware.csrf.CsrfViewMiddleware',
    'django.contrib.auth.middleware.AuthenticationMiddleware',
    'django.contrib.messages.middleware.MessageMiddleware',
    'oscar.apps.basket.middleware.BasketMiddleware',
]
TEMPLATES = [{
    'BACKEND': 'django.template.backends.django.DjangoTemplates',
    'APP_DIRS': True,
    'OPTIONS': {'context_processors': [
        'django.contrib.auth.context_processors.auth',
        'django.contrib.messages.context_processors.messages',
        'django.template.context_processors.request',
        'oscar.apps.checkout.context_processors.checkout',
        'oscar.apps.search.context_processors.search_form',
        'oscar.core.context_processors.metadata',
    ]},
}]
HAYSTACK_CONNECTIONS = {'default': {'ENGINE': 'haystack.backends.simple_backend.SimpleEngine'}}
DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql', 'HOST': 'db', 'NAME': 'shop', 'USER': 'shop', 'ATOMIC_REQUESTS': True}}
EMAIL_HOST = 'mail.example.com'

# Makes the tables without Oscar's slow migrations.
MIGRATION_MODULES = {label: None for label in '''admin auth contenttypes sessions sites flatpages thumbnail address analytics basket catalogue
    communication customer offer order partner payment reviews shipping voucher wishlists'''.split()}

OSCAR_ALLOW_ANON_CHECKOUT = True
OSCAR_INITIAL_ORDER_STATUS = 'Pending'
OSCAR_ORDER_STATUS_PIPELINE = {'Pending': ('Being processed', 'Cancelled'), 'Being processed': ('Complete', 'Cancelled'), 'Cancelled': (), 'Complete': ()}

STRIPE_SECRET_KEY, STRIPE_PUBLISHABLE_KEY = 'sk_test_x', 'pk_test_x'
STRIPE_COMPRESS_TO_ONE_LINE_ITEM, STRIPE_USE_PRICES_API = False, True
STRIPE_PAYMENT_SUCCESS_URL = 'http://localhost:8000/checkout/paid/{0}/'
STRIPE_PAYMENT_CANCEL_URL = 'http://localhost:8000/basket/'
