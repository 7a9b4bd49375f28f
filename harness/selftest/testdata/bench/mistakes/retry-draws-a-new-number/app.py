"""Emails an invoice for the oldest order. Each attempt draws a number from a sequence."""
from kit import *


def work(db):
    with db.transaction():
        order = db.one("""select user_id, email from orders join users on id = user_id
                          where status = 'new' order by 1 limit 1 for update of orders""")
        if not order:
            return
        number = db.one("select nextval('invoices') as number").number
        status = 'sent'
        try:
            mail(order.email, f'Invoice {number}')
        except smtplib.SMTPDataError as error:
            if not FIXED or error.smtp_code < 500:
                raise
            status = 'failed'
        db.one('update orders set status = %s, invoice = %s where user_id = %s', status, number, order.user_id)


every(5, work)
threading.Event().wait()
