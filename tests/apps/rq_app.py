"""An RQ producer with default settings, connected to REDIS_URL.

It runs two dependent jobs for each number on standard input and prints its
square. Start the worker with: rq worker --url "$REDIS_URL"
"""
import os
import sys
import time

from redis import Redis
from rq import Queue, get_current_job


def square_of_dependency():
    return get_current_job().dependency.result ** 2


if __name__ == "__main__":
    queue = Queue(connection=Redis.from_url(os.environ["REDIS_URL"]))
    for line in sys.stdin:
        parsed = queue.enqueue("json.loads", line)
        job = queue.enqueue("rq_app.square_of_dependency", depends_on=parsed)
        while not (job.is_finished or job.is_failed):
            time.sleep(0.05)
        print("result", job.result, flush=True)
