package io.pika.manager.jobs.objects;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** An object store in memory that counts requests and fails on demand. */
public final class MemoryObjects implements ManagerObjects {
  public final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  public final AtomicInteger requests = new AtomicInteger();
  /** Requests fail once this many have been made. */
  public volatile int failFrom = Integer.MAX_VALUE;
  public volatile Runnable beforeDelete = () -> {};

  @Override
  public boolean put(String name, byte[] content) throws IOException {
    request();
    return objects.putIfAbsent(name, content.clone()) == null;
  }

  @Override
  public Optional<byte[]> get(String name) throws IOException {
    request();
    return Optional.ofNullable(objects.get(name));
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws IOException {
    request();
    return objects.tailMap(after, false).keySet().stream().filter(name -> name.startsWith(prefix))
        .limit(limit).toList();
  }

  @Override
  public void delete(String name) throws IOException {
    beforeDelete.run();
    request();
    objects.remove(name);
  }

  private void request() throws IOException {
    if (requests.getAndIncrement() >= failFrom) {
      throw new IOException("the object store is unavailable");
    }
  }
}
