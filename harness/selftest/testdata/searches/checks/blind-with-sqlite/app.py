"""Only its commits can be held, so the first write has no moment before it."""
import sqlite3

db = sqlite3.connect("main.sqlite3")
db.execute("update orders set paid_cents = 49"); db.commit()
db.execute("update orders set receipt = 7"); db.commit()
