"""A Celery application with default settings, connected to REDIS_URL.

As a program, it runs one task for each number on standard input and prints
its square. Start the worker with: python3 -m celery -A celery_app worker
"""
import os
import sys

from celery import Celery

URL = os.environ["REDIS_URL"]
app = Celery("celery_app", broker=URL, backend=URL)


@app.task
def square(number):
    return number * number


if __name__ == "__main__":
    for line in sys.stdin:
        print("result", square.delay(int(line)).get(), flush=True)
