"""`jobs.py add` adds a job, `jobs.py work` processes jobs."""

import sys
import urllib.request

from redis import Redis
from rq import Queue, Worker


def charge(order):
    urllib.request.urlopen("http://api.pay.example/charges", data=b'{"order": %d}' % order)


if __name__ == "__main__":
    queue = Queue("orders", connection=Redis("redis.internal"))
    if sys.argv[1] == "add":
        queue.enqueue("jobs.charge", 7)
        print("added")
    else:
        Worker([queue], connection=queue.connection).work()
