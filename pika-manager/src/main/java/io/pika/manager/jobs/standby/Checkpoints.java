package io.pika.manager.jobs.standby;

import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.ObjectsProto.StandbyCheckpoint;
import io.pika.manager.jobs.objects.ManagerObjects;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * A primary's checkpoints, named by their time.
 *
 * <pre>| version u8 | zlib stream of a StandbyCheckpoint |</pre>
 *
 * Both versions have the same content. Version 2 stops a standby that cannot read the objects of feature
 * level 4, which would otherwise share the deltas unread and report its tables as current.
 */
record Checkpoints(ManagerObjects objects) {
  private static final String DIRECTORY = "standby/";
  private static final int FIRST_VERSION = 1;
  private static final int LARGE_TABLES_VERSION = 2;
  /** A delete may be replicated before the next checkpoint is. */
  private static final int KEPT = 10;

  static byte[] encode(StandbyCheckpoint checkpoint, int featureLevel) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.write(featureLevel >= FeatureLevel.LARGE_TABLES ? LARGE_TABLES_VERSION : FIRST_VERSION);
    try (OutputStream out = new DeflaterOutputStream(content)) {
      checkpoint.writeTo(out);
    }
    if (content.size() > ManagerObjects.MAX_BYTES) {
      throw new IOException(checkpoint.getTablesCount() + " tables do not fit into a checkpoint");
    }
    return content.toByteArray();
  }

  static StandbyCheckpoint decode(byte[] content) throws IOException {
    if (content.length == 0 || content[0] < FIRST_VERSION || content[0] > LARGE_TABLES_VERSION) {
      throw new IOException("the primary's checkpoint has an unknown format; upgrade the standby");
    }
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(content, 1, content.length - 1))) {
      return StandbyCheckpoint.parseFrom(in);
    }
  }

  /** Returns the name. */
  String put(StandbyCheckpoint checkpoint, int featureLevel) throws IOException {
    String name = name(checkpoint.getTimeMs());
    objects.put(name, encode(checkpoint, featureLevel));
    return name;
  }

  /** Those after a time, oldest first; 0 for all. */
  List<String> namesAfter(long timeMs) throws IOException {
    List<String> page = objects.list(DIRECTORY, timeMs == 0 ? "" : name(timeMs), ManagerObjects.MAX_PAGE);
    while (page.size() == ManagerObjects.MAX_PAGE) {
      List<String> next = objects.list(DIRECTORY, page.getLast(), ManagerObjects.MAX_PAGE);
      if (next.isEmpty()) {
        break;
      }
      page = next;
    }
    return page;
  }

  /** Deletes all but the newest few, and removes them from the list. */
  void prune(List<String> names) throws IOException {
    while (names.size() > KEPT) {
      objects.delete(names.getFirst());
      names.removeFirst();
    }
  }

  Optional<StandbyCheckpoint> newestAfter(long timeMs) throws IOException {
    for (String name : namesAfter(timeMs).reversed()) {
      Optional<byte[]> content = objects.get(name);
      if (content.isPresent()) {
        return Optional.of(decode(content.get()));
      }
    }
    return Optional.empty();
  }

  private static String name(long timeMs) {
    return String.format(Locale.ROOT, "%s%016d", DIRECTORY, timeMs);
  }
}
