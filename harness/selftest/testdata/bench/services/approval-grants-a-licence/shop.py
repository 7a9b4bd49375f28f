from kit import *


def paypal(path, key, body):
    return call('POST', 'https://api-m.paypal.com/v2/checkout/orders' + path, body, headers={'PayPal-Request-Id': key})


@post('/orders')
def buy(db, request):
    amount = {'currency_code': 'USD', 'value': '25.00'}
    order = paypal('', request.data['id'], {'intent': 'CAPTURE', 'purchase_units': [{'amount': amount}]})
    db.one('insert into orders values (%s, %s) on conflict do nothing', request.data['id'], order['id'])
    return 200, {'id': order['id']}


@post('/return')
def capture(db, request):
    token = request.data['token']
    paypal(f'/{token}/capture', f'capture-{token}', {})
    return 200, {}


@post('/hook')
def hook(db, request):
    event = request.data
    with db.transaction():
        db.one('insert into inbox values (%s) on conflict do nothing', event['id'])
        if event['event_type'] == ('PAYMENT.CAPTURE.COMPLETED' if FIXED else 'CHECKOUT.ORDER.APPROVED'):
            db.one('insert into licences values (%s, %s) on conflict do nothing', event['id'], event['resource']['id'])
    return 200, {}


serve()
