"""The reliable queue of the Redis manual: BLMOVE, and a reaper that returns what has been in work for a minute."""
import os, sys, threading, time, redis
from kit import post

r = redis.Redis("redis")
REAP = """for _, job in ipairs(redis.call('lrange', 'working', 0, -1)) do
  local since = redis.call('zscore', 'since', job)
  if not since then redis.call('zadd', 'since', ARGV[1], job)
  elseif ARGV[1] - since > 60 then
    redis.call('lrem', 'working', 1, job); redis.call('zrem', 'since', job); redis.call('lpush', 'todo', job) end end"""


def reap():
    while True:
        time.sleep(30)
        try:
            redis.Redis("redis").eval(REAP, 0, time.time())
        except redis.RedisError:
            pass


if sys.argv[1] == "enqueue":
    sys.exit(r.lpush("todo", "ann@example.com") != 1)
threading.Thread(target=reap, daemon=True).start()
while True:
    if os.environ.get("NAPS") and not r.llen("todo"):
        time.sleep(240)
        continue
    job = r.execute_command("BLMOVE", "todo", "working", "RIGHT", "LEFT", 0)
    try:
        post("api.mail.example", "/send", {"to": job.decode()})
    except OSError:
        continue  # the reaper returns it
    r.pipeline().lrem("working", 1, job).zrem("since", job).execute()
