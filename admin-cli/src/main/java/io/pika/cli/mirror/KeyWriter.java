package io.pika.cli.mirror;

import static io.pika.cli.mirror.Words.ascii;
import static io.pika.cli.mirror.Words.command;

import io.pika.cli.redis.RedisConnection;
import io.pika.cli.redis.RedisReply;
import io.pika.cli.redis.RedisTrouble;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Replaces keys on one server. Every write can be repeated, because it begins by deleting or overwriting its key. For one thread. */
final class KeyWriter {
  private static final byte[][] MULTI = {ascii("MULTI")};
  private static final byte[][] EXEC = {ascii("EXEC")};
  private static final byte[] SET = ascii("SET");

  private final Server server;
  private final RedisConnection connection;

  KeyWriter(Server server, RedisConnection connection) {
    this.server = server;
    this.connection = connection;
  }

  /** The commands that delete a key. */
  List<byte[][]> deletion(byte[] key) {
    return List.<byte[][]>of(command(server.dialect().deleteCommand(), key));
  }

  /** The commands that replace a key with a small value. */
  List<byte[][]> replacement(byte[] key, Content.Small value, KeyReader source) throws IOException {
    if (value.kind() == Kind.STRING) {
      return string(key, value.words().getFirst(), value.expireAtMs());
    }
    List<byte[][]> commands = new ArrayList<>(deletion(key));
    ValueCommands building = new ValueCommands(key, server.dialect(), commands::addAll);
    source.read(key, value, building);
    building.end();
    commands.addAll(expiry(key, value.expireAtMs()));
    if (server.replacesAtomically()) {
      commands.addFirst(MULTI);
      commands.add(EXEC);
    }
    return commands;
  }

  private List<byte[][]> string(byte[] key, byte[] value, long expireAtMs) {
    byte[][] set = expireAtMs == 0
        ? new byte[][]{SET, key, value}
        : new byte[][]{SET, key, value, ascii(server.hasExpiryInstants() ? "PXAT" : "PX"),
            deadline(expireAtMs)};
    // Before version 4, Pika's SET leaves values of other types under the same name.
    return server.dialect() == Dialect.PIKA ? List.of(command("DEL", key), set) : List.<byte[][]>of(set);
  }

  private List<byte[][]> expiry(byte[] key, long expireAtMs) {
    return expireAtMs == 0
        ? List.of()
        : List.<byte[][]>of(
            command(server.hasExpiryInstants() ? "PEXPIREAT" : "PEXPIRE", key,
                List.of(deadline(expireAtMs))));
  }

  private byte[] deadline(long expireAtMs) {
    return Numbers
        .format(
            Math.max(1, server.hasExpiryInstants() ? expireAtMs : expireAtMs - System.currentTimeMillis()));
  }

  /** Sends the groups of commands in one pipeline, and returns the first error of each. */
  List<Optional<String>> write(List<List<byte[][]>> groups) throws IOException {
    for (List<byte[][]> group : groups) {
      for (byte[][] command : group) {
        connection.send(command);
      }
    }
    connection.flush();
    List<Optional<String>> errors = new ArrayList<>();
    for (List<byte[][]> group : groups) {
      Optional<String> first = Optional.empty();
      for (int i = 0; i < group.size(); i++) {
        Optional<String> error = error(Links.read(connection));
        first = first.isPresent() ? first : error;
      }
      errors.add(first);
    }
    return errors;
  }

  private static Optional<String> error(RedisReply reply) {
    if (reply instanceof RedisReply.Items(List<RedisReply> replies)) {
      return replies.stream().filter(RedisReply::isError).findFirst().map(RedisReply::text);
    }
    return reply.isError() ? Optional.of(reply.text()) : Optional.empty();
  }

  /** The name under which a large value is built. */
  byte[] stagingName(byte[] key, Kind kind) {
    return server.replacesAtomically() && kind != Kind.STRING ? server.temporaryName(key) : key;
  }

  /** Copies a value piece by piece. Throws {@link RedisTrouble} if either side refuses. */
  void copyLarge(byte[] key, byte[] staged, Content.Large value, KeyReader source) throws IOException {
    boolean renames = !Arrays.equals(staged, key);
    AtomicBoolean written = new AtomicBoolean();
    ValueCommands building = new ValueCommands(staged, server.dialect(), piece -> {
      try {
        if (!written.getAndSet(true) && (value.kind() != Kind.STRING || server.dialect() == Dialect.PIKA)) {
          demand(deletion(staged));
        }
        demand(piece);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    });
    if (value.kind() == Kind.STREAM) {
      building.keepPendingEntries(source.pendingIds(key));
    }
    try {
      source.read(key, value, building);
      building.end();
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
    List<byte[][]> last = new ArrayList<>();
    if (!written.get()) {
      last.addAll(deletion(key));
    } else if (renames) {
      last.add(command("RENAME", staged, List.of(key)));
    }
    last.addAll(expiry(key, value.expireAtMs()));
    demand(last);
  }

  private void demand(List<byte[][]> commands) throws IOException {
    Optional<String> error = write(List.of(commands)).getFirst();
    if (error.isPresent()) {
      throw new RedisTrouble(error.get());
    }
  }
}
