"""Donations by PayPal. The donor approves an order in PayPal's window. The server captures it, fetches the capture, and books it."""
import functools
from kit import *

API = 'https://api-m.paypal.com'


@functools.cache
def token():
    return call('POST', f'{API}/v1/oauth2/token', form={'grant_type': 'client_credentials'}, headers={'Authorization': 'Basic dGVzdDp0ZXN0'})['access_token']


def paypal(method, path, body=None):
    return call(method, API + path, body, headers={'Authorization': f'Bearer {token()}'})


def book(db, order, capture, amount):
    with db.transaction():
        db.one('insert into transactions values (%s, %s, %s) on conflict do nothing', capture, order, round(float(amount['value']) * 100))
        db.one("update orders set status = 'paid', capture = %s where id = %s", capture, order)


def charge(db, order):
    path = f'/v2/checkout/orders/{order.paypal_order}'
    approved = paypal('GET', path)
    if approved['purchase_units'][0]['amount']['value'] != f'{order.cents / 100:.2f}':
        raise Refused('another amount')
    if approved['status'] == 'APPROVED':
        approved = paypal('POST', f'{path}/capture', {})
    elif not (FIXED and approved['status'] == 'COMPLETED'):
        raise Refused('not approved, or charged before')
    capture = approved['purchase_units'][0]['payments']['captures'][0]['id']
    db.one('update orders set capture = %s where id = %s', capture, order.id)
    details = paypal('GET', f'/v2/payments/captures/{capture}')
    if details['status'] == 'COMPLETED':
        book(db, order.id, capture, details['amount'])
    return capture


@post('/paypal-orders')
def offer(db, request):
    amount = {'currency_code': 'USD', 'value': f'{int(request.data["cents"]) / 100:.2f}'}
    order = paypal('POST', '/v2/checkout/orders', {'intent': 'CAPTURE', 'purchase_units': [{'amount': amount}]})
    return 200, {'id': order['id']}


@post('/donations')
def donate(db, request):
    db.one('insert into orders (paypal_order, cents) values (%s, %s) on conflict do nothing', request.data['paypal_order'], request.data['cents'])
    order = db.one('select * from orders where paypal_order = %s', request.data['paypal_order'])
    try:
        return 200, {'capture': order.capture if order.status == 'paid' else charge(db, order)}
    except (OSError, Refused) as error:
        db.one("update orders set status = 'error' where id = %s and status = 'new'", order.id)
        return 422 if isinstance(error, Refused) else 502, {}


@post('/webhooks/paypal')
def webhook(db, request):
    capture = request.data['resource']
    order = db.one("select * from orders where status = 'new' and capture = %s", capture['id'])
    if order and request.data['event_type'] == 'PAYMENT.CAPTURE.COMPLETED':
        proof = {name: request.headers['paypal-' + name.replace('_', '-')] for name in 'auth_algo cert_url transmission_id transmission_sig transmission_time'.split()}
        if paypal('POST', '/v1/notifications/verify-webhook-signature', {**proof, 'webhook_id': 'HOOK', 'webhook_event': request.data})['verification_status'] != 'SUCCESS':
            return 400, {}
        book(db, order.id, capture['id'], capture['amount'])
    return 200, {}


def reconcile(db):
    for order in db.all("select * from orders where status <> 'paid'"):
        if paypal('GET', f'/v2/checkout/orders/{order.paypal_order}')['status'] == 'COMPLETED':
            charge(db, order)


if FIXED:
    every(3600, reconcile)
serve()
