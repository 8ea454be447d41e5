package io.pika.node.server.stats;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.SlowCommand;
import io.pika.core.rpc.SlowLogAnswer;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/**
 * The slowest commands of each table (Redis: SLOWLOG), the newest first. The time is from the moment a command was read
 * to the moment its reply was ready to leave, so waiting for the disk or for another node counts. Any thread.
 */
public final class SlowLog {
  private static final int MAX_ARGUMENTS = 32;
  private static final int MAX_ARGUMENT_BYTES = 128;

  /** Clients see {@code idInTable}, which does not count the entries of other tables. */
  private record Entry(long id, long idInTable, long atSeconds, long micros, List<byte[]> arguments,
      String address,
      String name) {}

  private final Map<Integer, Deque<Entry>> byTable = new ConcurrentHashMap<>();
  private final AtomicLong nextId = new AtomicLong();
  private final Map<Integer, Long> added = new ConcurrentHashMap<>();
  private volatile long thresholdMicros;
  private volatile int maxLength;

  /** @param thresholdMicros -1: nothing is kept; 0: everything */
  public SlowLog(long thresholdMicros, int maxLength) {
    this.thresholdMicros = thresholdMicros;
    this.maxLength = maxLength;
  }

  public void threshold(long micros) {
    thresholdMicros = micros;
  }

  public void maxLength(int entries) {
    maxLength = entries;
  }

  public boolean isSlow(long micros) {
    return thresholdMicros >= 0 && micros >= thresholdMicros;
  }

  public void add(int table, Request request, long micros, long nowMs, String address, String clientName) {
    if (table < 0) {
      return;
    }
    Entry entry = new Entry(nextId.getAndIncrement(), added.merge(table, 1L, Long::sum) - 1, nowMs / 1000,
        micros, shorten(request), address,
        clientName);
    byTable.compute(table, (any, entries) -> {
      Deque<Entry> log = entries == null ? new ArrayDeque<>() : entries;
      log.addFirst(entry);
      while (log.size() > maxLength) {
        log.removeLast();
      }
      return log.isEmpty() ? null : log;
    });
  }

  private static List<byte[]> shorten(Request request) {
    List<byte[]> arguments = new ArrayList<>();
    int shown = request.size() > MAX_ARGUMENTS ? MAX_ARGUMENTS - 1 : request.size();
    for (int i = 0; i < shown; i++) {
      int length = request.argLength(i);
      byte[] argument = request.arg(i);
      if (length > MAX_ARGUMENT_BYTES) {
        byte[] note = ("... (" + (length - MAX_ARGUMENT_BYTES) + " more bytes)")
            .getBytes(StandardCharsets.US_ASCII);
        byte[] cut = Arrays.copyOf(argument, MAX_ARGUMENT_BYTES + note.length);
        System.arraycopy(note, 0, cut, MAX_ARGUMENT_BYTES, note.length);
        argument = cut;
      }
      arguments.add(argument);
    }
    if (shown < request.size()) {
      arguments
          .add(("... (" + (request.size() - shown) + " more arguments)").getBytes(StandardCharsets.US_ASCII));
    }
    return arguments;
  }

  /** @param count most entries; -1: all */
  public Reply get(int table, long count) {
    List<Reply> entries = new ArrayList<>();
    byTable.computeIfPresent(table, (any, log) -> {
      Iterator<Entry> newestFirst = log.iterator();
      while (newestFirst.hasNext() && (count < 0 || entries.size() < count)) {
        entries.add(toReply(newestFirst.next()));
      }
      return log;
    });
    return Reply.array(entries);
  }

  private static Reply toReply(Entry entry) {
    return Reply.array(Reply.of(entry.idInTable), Reply.of(entry.atSeconds), Reply.of(entry.micros),
        Reply.array(entry.arguments.stream().map(Reply::bulk).toList()), Reply.bulk(entry.address),
        Reply.bulk(entry.name));
  }

  /** The newest first. */
  SlowLogAnswer newest(int most, IntPredicate tables) {
    List<SlowCommand> all = new ArrayList<>();
    for (int table : byTable.keySet().stream().filter(tables::test).toList()) {
      byTable.computeIfPresent(table, (id, log) -> {
        log.stream().limit(most).forEach(entry -> all.add(toCommand(table, entry)));
        return log;
      });
    }
    all.sort(Comparator.comparingLong(SlowCommand::getId).reversed());
    return SlowLogAnswer.newBuilder().addAllCommands(all.subList(0, Math.min(most, all.size()))).build();
  }

  private static SlowCommand toCommand(int table, Entry entry) {
    return SlowCommand.newBuilder().setId(entry.id).setAtMs(entry.atSeconds * 1000).setMicros(entry.micros)
        .setTable(table).addAllArguments(entry.arguments.stream().map(ByteString::copyFrom).toList())
        .setClient(entry.address).build();
  }

  public int length(int table) {
    int[] length = new int[1];
    byTable.computeIfPresent(table, (any, log) -> {
      length[0] = log.size();
      return log;
    });
    return length[0];
  }

  public void reset(int table) {
    byTable.remove(table);
  }

  public void forget(int table) {
    reset(table);
    added.remove(table);
  }
}
