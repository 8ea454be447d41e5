package io.pika.proxy.blocking;

import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The keys that a blocking command waits for, and the same command for each of them alone. Not thread-safe. */
final class Sources {
  /** The heap that waiting for one key takes besides its request, roughly. */
  private static final int BYTES_PER_SOURCE = 512;
  private static final byte[] ONE = {'1'};

  private final Command command;
  private final byte[][] words;
  private final int first;
  private final int count;

  /** Borrows a request that has at least one key. */
  Sources(Request request) {
    int[] keys = KeyFinder.keyPositions(request);
    command = Objects.requireNonNull(request.command());
    words = request.args().clone();
    first = keys[0];
    count = switch (command) {
      case BLMOVE, BRPOPLPUSH -> 1;
      case XREAD, XREADGROUP -> first + 2 * keys.length == words.length ? keys.length : 0;
      default -> keys.length;
    };
  }

  /** 0 if the streams and ids do not pair up, which the command reports when it runs. */
  int count() {
    return count;
  }

  /** An estimate of the heap that all narrowed commands and their waits take. */
  long bytes() {
    long all = Arrays.stream(words).mapToLong(word -> word.length).sum();
    return count == 0 ? all : all + (long) count * (narrow(0).rawLength() + BYTES_PER_SOURCE);
  }

  /** The whole command, with the stream ids that have been resolved. */
  Request request() {
    return Request.of(words.clone());
  }

  /** The command for one source. It keeps all options, so it has the same syntax errors. */
  Request narrow(int source) {
    List<byte[]> all = Arrays.asList(words);
    List<byte[]> narrowed = new ArrayList<>(all.subList(0, first));
    narrowed.add(words[first + source]);
    if (readsStreams()) {
      narrowed.add(words[first + count + source]);
    } else {
      narrowed.addAll(all.subList(first + count, words.length));
    }
    if (command == Command.BLMPOP || command == Command.BZMPOP) {
      narrowed.set(first - 1, ONE);
    } else if (command == Command.BLMOVE || command == Command.BRPOPLPUSH) {
      narrowed.set(first + 1, words[first]);
    }
    return Request.of(narrowed.toArray(byte[][]::new));
  }

  /** Adopts the explicit stream id from a leader's version of a narrowed command. */
  void resolve(int source, Request resolved) {
    if (readsStreams()) {
      words[first + count + source] = resolved.arg(resolved.size() - 1);
    }
  }

  private boolean readsStreams() {
    return command == Command.XREAD || command == Command.XREADGROUP;
  }
}
