package io.pika.cli.source;

import io.pika.proxy.rdb.RdbDamage;
import io.pika.proxy.rdb.RdbEntry;
import io.pika.proxy.rdb.RdbFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The auxiliary fields at the start of an RDB file. They are read separately, so a resumed import sees them too. */
record RdbHeader(Map<String, String> fields) {
  private static final int MAX_BYTES = 8 << 10;

  RdbHeader {
    fields = Map.copyOf(fields);
  }

  static RdbHeader read(Path file) throws IOException {
    try (BufferedInputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      return peek(in);
    }
  }

  /** Leaves the stream where it was. */
  static RdbHeader peek(BufferedInputStream in) throws IOException {
    in.mark(MAX_BYTES);
    RdbFile file = new RdbFile(new ByteArrayInputStream(in.readNBytes(MAX_BYTES)), RdbFile.Position.START,
        MAX_BYTES);
    in.reset();
    Map<String, String> fields = new HashMap<>();
    try {
      while (file.next() instanceof RdbEntry.Aux(byte[] name, byte[] value)) {
        fields.put(new String(name, StandardCharsets.UTF_8), new String(value, StandardCharsets.UTF_8));
      }
    } catch (RdbDamage cutOff) {
      // The entry after the header may be longer than the excerpt. The full read reports real damage.
    }
    return new RdbHeader(fields);
  }

  /** The database in which the replication stream starts. A replica relays its master's stream without a new SELECT. */
  long streamDatabase() throws IOException {
    try {
      return Math.max(0, Long.parseLong(fields.getOrDefault("repl-stream-db", "0")));
    } catch (NumberFormatException malformed) {
      throw new IOException("the source's repl-stream-db is not a number", malformed);
    }
  }

  /** Whether commands follow this snapshot. */
  boolean startsLog() {
    return "1".equals(fields.get("aof-base")) || "1".equals(fields.get("aof-preamble"));
  }
}
