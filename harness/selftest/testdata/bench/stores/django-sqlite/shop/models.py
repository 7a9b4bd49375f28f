from django.db import models

class Customer(models.Model):
    email = models.EmailField(unique=True)
    spent_cents = models.IntegerField(default=0)

class Order(models.Model):
    customer = models.ForeignKey(Customer, models.PROTECT)
    amount_cents = models.IntegerField()
    claimed_at = models.DateTimeField(null=True)
    paid_at = models.DateTimeField(null=True)
