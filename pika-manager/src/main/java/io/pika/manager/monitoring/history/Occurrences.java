package io.pika.manager.monitoring.history;

import io.pika.core.journal.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The newest ten thousand things that have happened, kept over a restart. One thread adds, any thread reads. */
public final class Occurrences implements Closeable {
  private static final int KEPT = 10_000;
  private static final JsonMapper JSON = JsonMapper.builder()
      .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
          DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
      .build();

  private final ConcurrentSkipListMap<Long, Occurrence> byId = new ConcurrentSkipListMap<>();
  private final RollingFile file;

  Occurrences(Disk disk) throws IOException {
    file = new RollingFile(disk, "occurrences", KEPT, this::recover);
  }

  private void recover(ByteBuffer record) {
    byte[] json = new byte[record.remaining()];
    record.get(json);
    try {
      keep(JSON.readValue(json, Occurrence.class));
    } catch (JacksonException ofNewerVersion) {
      // a kind that this version does not know: the others are worth having
    }
  }

  private void keep(Occurrence occurrence) {
    byId.put(occurrence.id(), occurrence);
    while (byId.size() > KEPT) {
      byId.pollFirstEntry();
    }
  }

  void add(Occurrence occurrence, long nowMs) {
    Occurrence numbered = occurrence.as(newest() + 1, nowMs);
    keep(numbered);
    file.append(JSON.writeValueAsBytes(numbered));
  }

  /** Id of the newest one; 0: there is none. */
  public long newest() {
    return byId.isEmpty() ? 0 : byId.lastKey();
  }

  /** The newest first. */
  public List<Occurrence> before(long id, int most) {
    return byId.headMap(id, false).descendingMap().values().stream().limit(most).toList();
  }

  /** The oldest first. */
  public List<Occurrence> after(long id) {
    return List.copyOf(byId.tailMap(id, false).values());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
