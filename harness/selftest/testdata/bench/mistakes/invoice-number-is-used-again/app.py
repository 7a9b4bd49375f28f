"""Emails an invoice for each order. Invoice numbers have no gaps, so the number of a rejected invoice is used again."""
from kit import *


def send(db, order):
    with db.transaction():
        if db.one("select 1 from orders where user_id = %s and status = 'new' for update skip locked", order.user_id):
            number = db.one('update counter set last = last + 1 returning last').last
            mail(order.email, f'Invoice {number}')
            db.one("update orders set status = 'sent', invoice = %s where user_id = %s", number, order.user_id)


def work(db):
    for order in db.all("select user_id, email from orders join users on id = user_id where status = 'new' order by 1"):
        try:
            send(db, order)
        except smtplib.SMTPDataError as error:
            if error.smtp_code < 500:
                raise
            db.one("update orders set status = 'failed' where user_id = %s", order.user_id)


every(5, work)
threading.Event().wait()
