"""Increments the key "redis-py" until its input ends.

Prints each error, and then the number of replies and the longest wait in
milliseconds.

usage: counter.py USER PASSWORD PORT, or with the ports of two Sentinels
"""
import select
import sys
import time

import redis

user, password, *ports = sys.argv[1:]
addresses = [("127.0.0.1", int(port)) for port in ports]
login = {"username": user, "password": password}
if len(addresses) == 1:
    client = redis.Redis(*addresses[0], **login)
else:
    client = redis.Sentinel(addresses).master_for("mymaster", **login)

replies = 0
longest = 0.0
client.ping()
while not select.select([sys.stdin], [], [], 0)[0]:
    started = time.monotonic()
    try:
        client.incr("redis-py")
        replies += 1
    except redis.RedisError as error:
        print("error:", error)
        time.sleep(0.1)
    longest = max(longest, time.monotonic() - started)
print(replies, round(longest * 1000))
