package io.pika.cli.export;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.rdb.FieldTtls;
import io.pika.proxy.rdb.IgnoredValue;
import io.pika.proxy.rdb.RdbDamage;
import io.pika.proxy.rdb.RdbEntry;
import io.pika.proxy.rdb.RdbFile;
import io.pika.proxy.rdb.RdbType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Saves the reply to SYNC. The file is parsed as it arrives, and gets its name only after its checksum has been verified. */
public final class RdbDownload {
  private static final String START = "$EOF:";
  private static final int MAX_ERROR_BYTES = 4096;
  private static final Duration ERROR_TIMEOUT = Duration.ofSeconds(2);
  private static final Pattern TRAILING_ERROR = Pattern.compile("-ERR (export failed: [^\r\n]*)\r\n\\z");

  /** What has been received. */
  public record Totals(long keys, long libraries, long hashesWithFieldTtls, long jsonDocuments,
      long bloomFilters, long bytes, long streamsWithReleasedEntries) {}

  private final RedisConnection connection;
  private final Consumer<Totals> progress;
  private boolean closed;
  private long keys;
  private long libraries;
  private long hashesWithFieldTtls;
  private long streamsWithReleasedEntries;
  private long jsonDocuments;
  private long bloomFilters;

  public RdbDownload(RedisConnection connection, Consumer<Totals> progress) {
    this.connection = connection;
    this.progress = progress;
  }

  /** Replaces the target atomically. A failure leaves it as it was. */
  public Totals save(Path target, FieldTtls fieldTtls) throws IOException {
    Path directory = Objects.requireNonNull(target.toAbsolutePath().getParent());
    Path partial = Files.createTempFile(directory, "pika-export-", ".partial");
    partial.toFile().deleteOnExit();
    try (FileChannel file = FileChannel.open(partial, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      request(fieldTtls);
      long bytes = receive(file);
      file.truncate(bytes).force(true);
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      try (FileChannel parent = FileChannel.open(directory)) {
        parent.force(true);
      }
      return totals(bytes);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private void request(FieldTtls fieldTtls) throws IOException {
    connection.demand("REPLCONF", "capa", "eof", "rdb-only", "1", "rdb-field-ttls",
        fieldTtls == FieldTtls.KEEP ? "1" : "0");
    connection.send("SYNC".getBytes(StandardCharsets.US_ASCII));
    connection.flush();
    String head = connection.line();
    if (!head.startsWith(START)) {
      throw new RedisTrouble(head.replaceFirst("^-", ""));
    }
  }

  /** Returns the length of the RDB file. The end mark after it is not needed, because the format has its own. */
  private long receive(FileChannel file) throws IOException {
    InputStream in = copying(file);
    RdbFile rdb = new RdbFile(in, RdbFile.Position.START, Runtime.getRuntime().maxMemory() / 4);
    rdb.skipModules(new ModuleKeys());
    try {
      for (RdbEntry entry = rdb.next(); entry != null; entry = rdb.next()) {
        if (entry instanceof RdbEntry.Key key) {
          rdb.value(new IgnoredValue());
          keys++;
          hashesWithFieldTtls += key.type() == RdbType.HASH_METADATA ? 1 : 0;
          streamsWithReleasedEntries += key.type() == RdbType.STREAM_LISTPACKS_5 ? 1 : 0;
        } else if (entry instanceof RdbEntry.Library) {
          libraries++;
        }
      }
      return rdb.offset();
    } catch (RdbDamage damage) {
      String cause = closed
          ? "the node closed the connection before the end of the file"
          : damage.getMessage();
      readError(in);
      throw new IOException(trailingError(file).orElse("export failed: " + cause), damage);
    }
  }

  private void readError(InputStream in) throws IOException {
    connection.replyTimeout(ERROR_TIMEOUT);
    try {
      in.readNBytes(MAX_ERROR_BYTES);
    } catch (SocketTimeoutException silent) {
      // The damage happened on the way, so the node has nothing more to send.
    }
  }

  /** Counts JSON documents and Bloom filters. */
  private final class ModuleKeys implements RdbFile.ModuleListener {
    @Override
    public void key(long database, byte[] name, String moduleType) {
      keys++;
      jsonDocuments += moduleType.equals(RdbType.Kind.JSON.typeName()) ? 1 : 0;
      bloomFilters += moduleType.equals(RdbType.Kind.BLOOM.typeName()) ? 1 : 0;
    }

    @Override
    public void auxiliary(String moduleType) {
      // It belongs to no key.
    }
  }

  /** A node that fails within the file sends an error in place of the rest. */
  private static Optional<String> trailingError(FileChannel file) throws IOException {
    file.position(Math.max(0, file.size() - MAX_ERROR_BYTES));
    Matcher error = TRAILING_ERROR
        .matcher(new String(Channels.newInputStream(file).readAllBytes(), StandardCharsets.UTF_8));
    return error.find() ? Optional.of(error.group(1)) : Optional.empty();
  }

  private InputStream copying(FileChannel file) {
    OutputStream copy = Channels.newOutputStream(file);
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = readNBytes(1);
        return one.length == 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = connection.in().read(buffer, offset, length);
        closed = count < 0;
        if (count > 0) {
          copy.write(buffer, offset, count);
          progress.accept(totals(file.position()));
        }
        return count;
      }
    };
  }

  private Totals totals(long bytes) {
    return new Totals(keys, libraries, hashesWithFieldTtls, jsonDocuments, bloomFilters, bytes,
        streamsWithReleasedEntries);
  }
}
