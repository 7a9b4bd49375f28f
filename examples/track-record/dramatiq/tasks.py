"""One actor, with Dramatiq's default retries. Run this file to enqueue a pipeline that packs and then ships."""
import urllib.request

import dramatiq
from dramatiq.brokers.redis import RedisBroker

# A dead worker's messages are requeued by a maintenance that follows one command in a thousand. Here it follows each.
dramatiq.set_broker(RedisBroker(maintenance_chance=1_000_000))


@dramatiq.actor
def do(step):
    urllib.request.urlopen(f"https://api.warehouse.example/steps/{step}", b"", timeout=20)


if __name__ == "__main__":
    (do.message("pack") | do.message_with_options(args=("ship",), pipe_ignore=True)).run()
