"""A customer pays, and gets the money back."""
import stripe

stripe.api_key = "sk_test_1"
customer = stripe.Customer.create(email="ann@example.com", metadata={"order": "7"})
intent = stripe.PaymentIntent.create(amount=4900, currency="eur", customer=customer.id)
print("created", intent.status, intent.amount, "of", intent.customer)
intent = stripe.PaymentIntent.confirm(intent.id, payment_method="pm_card_visa")
print("confirmed", intent.status, intent.amount)
refund = stripe.Refund.create(payment_intent=intent.id)
print("refunded", refund.status, refund.payment_intent)

key = {"idempotency_key": "order-7"}
first = stripe.PaymentIntent.create(amount=100, currency="eur", confirm=True, **key)
again = stripe.PaymentIntent.create(amount=100, currency="eur", confirm=True, **key)
print("repeated", first.status, str(first.id == again.id).lower())
try:
    stripe.PaymentIntent.create(amount=200, currency="eur", confirm=True, **key)
except stripe.error.StripeError as error:
    print("refused", error.http_status)
found = stripe.Customer.retrieve(customer.id)
listed = stripe.Charge.list(customer=customer.id)
sought = stripe.Charge.search(query=f"customer:'{customer.id}'")
print("found", found.email, found.metadata.order, len(listed.data) + len(sought.data))
