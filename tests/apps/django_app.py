"""Django's cache on django-redis with default settings, at REDIS_URL."""
import os

from django.conf import settings
from django.core.cache import cache

settings.configure(CACHES={"default": {
    "BACKEND": "django_redis.cache.RedisCache",
    "LOCATION": os.environ["REDIS_URL"],
}})

pages = {f"page:{number}": number for number in range(100)}
cache.set_many(pages)
print("read", sum(cache.get_many(list(pages)).values()))
with cache.lock("lock"):
    print("incremented", cache.incr("page:7"))
print("deleted", cache.delete_many(["page:0", "page:1"]))
print("matched", cache.delete_pattern("page:?5"))
print("left", len(cache.keys("page:*")))
