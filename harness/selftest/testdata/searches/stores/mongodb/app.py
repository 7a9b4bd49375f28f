import os, sys, time, pymongo

client = pymongo.MongoClient(os.environ["MONGO_URL"], serverSelectionTimeoutMS=20000, socketTimeoutMS=90000)
db = client.shop


def book(session=None):
    if payment := db.payments.find_one_and_update({"state": "new"}, {"$set": {"state": "booked"}}, session=session):
        db.accounts.update_one({"_id": 1}, {"$inc": {"cents": payment["cents"]}}, session=session)


if sys.argv[1] == "setup":
    db.accounts.insert_one({"_id": 1, "cents": 0})
    db.payments.insert_one({"_id": 1, "cents": 100, "state": "new"})
    sys.exit()
while True:
    if os.environ.get("VARIANT") == "fixed":
        with client.start_session() as session:
            session.with_transaction(book)
    else:
        book()
    time.sleep(20)
