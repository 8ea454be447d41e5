package io.pika.node.command.stream;

import io.pika.node.command.reply.ReplyItems;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.stream.GroupClaims;
import io.pika.node.type.stream.OpenGroup;
import io.pika.node.type.stream.OpenGroup.Delivery;
import io.pika.node.type.stream.OpenStream;
import io.pika.node.type.stream.StreamEntry;
import io.pika.node.type.stream.StreamId;
import io.pika.node.type.stream.StreamRules;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What XREAD and XREADGROUP ask for. It is resolved once, when the command comes: {@code $} is then the last id of that
 * moment. {@link #serve} says what is there, as often as one likes: a read that blocks is served again when something
 * was added.
 *
 * @param starts the streams, and behind which id to read; {@link StreamId#MAX} for a group's new entries
 * @param reader null for XREAD
 * @param count for each stream at most; 0: all
 * @param blockMs how long to wait for entries, 0: for ever; null: not at all
 */
record StreamRead(List<Start> starts, @Nullable Reader reader, long count, @Nullable Long blockMs) {
  private static final RefusalException UNBALANCED = new RefusalException(
      "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
  private static final RefusalException GROUP_OF_XREAD = new RefusalException(
      "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.");
  private static final RefusalException NOACK_OF_XREAD = new RefusalException(
      "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.");
  private static final RefusalException CLAIM_OF_XREAD = new RefusalException(
      "ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
  private static final Reply.Err NO_MIN_IDLE = Reply
      .error("ERR min-idle-time is not an integer or out of range");
  private static final RefusalException NEGATIVE_MIN_IDLE = new RefusalException(
      "ERR min-idle-time must be a positive integer");
  private static final RefusalException NO_GROUP_OPTION = new RefusalException(
      "ERR Missing GROUP option for XREADGROUP");
  private static final RefusalException LAST_OF_GROUP = new RefusalException(
      "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by "
          + "specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result "
          + "set.");
  private static final RefusalException NEW_OF_XREAD = new RefusalException(
      "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
  static final RefusalException STREAM_GONE = new RefusalException(
      "UNBLOCKED the stream key no longer exists");
  private static final RefusalException GROUP_GONE = new RefusalException(
      "NOGROUP the consumer group this client was blocked on no longer exists");
  private static final Reply.Err NO_TIMEOUT = Reply.error("ERR timeout is not an integer or out of range");
  private static final RefusalException NEGATIVE_TIMEOUT = new RefusalException("ERR timeout is negative");

  /** A stream and behind which id to read it. */
  record Start(byte[] key, StreamId after) {}

  /**
   * A consumer of a group.
   *
   * @param minIdleMs of the pending entries that it claims before it reads new ones; null: it claims none
   */
  record Reader(byte[] group, byte[] consumer, Delivery delivery, @Nullable Long minIdleMs) {}

  /** The commands that read. */
  enum Kind {
    XREAD, XREADGROUP
  }

  static StreamRead parse(Args args, Kind kind, KeySpace keys) {
    boolean grouped = kind == Kind.XREADGROUP;
    byte[] group = null;
    byte[] consumer = null;
    Delivery delivery = Delivery.ACKNOWLEDGED;
    long count = 0;
    Long blockMs = null;
    Long minIdleMs = null;
    while (true) {
      boolean hasValue = args.remaining() > 1;
      if (hasValue && args.takeIf("BLOCK")) {
        blockMs = timeout(args);
      } else if (hasValue && args.takeIf("COUNT")) {
        count = Math.max(args.takeLong(), 0);
      } else if (hasValue && args.takeIf("CLAIM")) {
        minIdleMs = minIdle(ofGroup(args, grouped, CLAIM_OF_XREAD), keys);
      } else if (hasValue && args.takeIf("STREAMS")) {
        break;
      } else if (args.remaining() > 2 && args.takeIf("GROUP")) {
        group = ofGroup(args.takeBytes(), grouped, GROUP_OF_XREAD);
        consumer = args.takeBytes();
      } else if (args.takeIf("NOACK")) {
        delivery = ofGroup(Delivery.FORGOTTEN, grouped, NOACK_OF_XREAD);
      } else {
        throw new RefusalException(Reply.SYNTAX_ERROR);
      }
    }
    if (args.remaining() % 2 != 0) {
      throw unbalanced(kind, keys);
    }
    if (grouped && group == null) {
      throw NO_GROUP_OPTION;
    }
    Reader reader = group == null || consumer == null
        ? null
        : new Reader(group, consumer, delivery, minIdleMs);
    return new StreamRead(starts(args, reader, keys), reader, count, blockMs);
  }

  private static RefusalException unbalanced(Kind kind, KeySpace keys) {
    return StreamRules.of(keys) == StreamRules.REDIS_7_0
        ? UNBALANCED
        : new RefusalException("ERR Unbalanced '" + kind.name().toLowerCase(Locale.ROOT)
            + "' list of streams: for each stream key an ID or '" + (kind == Kind.XREAD ? '$' : '>')
            + "' must be specified.");
  }

  private static <T> T ofGroup(T value, boolean grouped, RefusalException otherwise) {
    if (!grouped) {
      throw otherwise;
    }
    return value;
  }

  private static long timeout(Args args) {
    long timeoutMs = args.takeLong(NO_TIMEOUT);
    if (timeoutMs < 0) {
      throw NEGATIVE_TIMEOUT;
    }
    return timeoutMs;
  }

  private static long minIdle(Args args, KeySpace keys) {
    GroupClaims.requireIndexLevel(keys.featureLevel());
    long minIdleMs = args.takeLong(NO_MIN_IDLE);
    if (minIdleMs < 0) {
      throw NEGATIVE_MIN_IDLE;
    }
    return minIdleMs;
  }

  private static List<Start> starts(Args args, @Nullable Reader reader, KeySpace keys) {
    List<byte[]> streams = new ArrayList<>();
    for (int i = args.remaining() / 2; i > 0; i--) {
      streams.add(args.takeBytes());
    }
    List<Start> starts = new ArrayList<>(streams.size());
    for (byte[] key : streams) {
      OpenStream stream = OpenStream.find(keys, key);
      OpenGroup group = reader == null ? null : group(stream, key, reader);
      StreamId after = after(args.takeBytes(), stream, reader);
      if (reader != null && group != null && after.equals(StreamId.MAX)) {
        // Here and not in serve, which runs again for every waiting consumer whenever an entry is added.
        group.notePoll(reader.consumer);
      }
      starts.add(new Start(key, after));
    }
    return starts;
  }

  private static OpenGroup group(@Nullable OpenStream stream, byte[] key, Reader reader) {
    OpenGroup group = stream == null ? null : OpenGroup.find(stream, reader.group);
    if (group == null) {
      throw StreamReplies.noGroup(key, reader.group, " in XREADGROUP with GROUP option");
    }
    return group;
  }

  private static StreamId after(byte[] word, @Nullable OpenStream stream, @Nullable Reader reader) {
    if (isOnly('$', word)) {
      if (reader != null) {
        throw LAST_OF_GROUP;
      }
      return stream == null ? StreamId.ZERO : stream.lastId();
    }
    if (isOnly('+', word)) {
      if (reader != null) {
        throw new RefusalException(LAST_OF_GROUP.reply().text().replace('$', '+'));
      }
      StreamEntry last = stream == null ? null : stream.last();
      StreamId before = last == null ? null : last.id().previous();
      return before == null ? StreamId.ZERO : before;
    }
    if (isOnly('>', word)) {
      if (reader == null) {
        throw NEW_OF_XREAD;
      }
      return StreamId.MAX;
    }
    return StreamIds.exact(word);
  }

  private static boolean isOnly(char sign, byte[] word) {
    return word.length > 0 && word[0] == sign && (word.length == 1 || word[1] == 0);
  }

  /** What is there; null: nothing, and nothing has changed but the index that CLAIM needs. @param replyBytes see {@code Limits.replyBytes} */
  @Nullable
  Reply serve(KeySpace keys, long replyBytes) {
    ReplyItems items = new ReplyItems(replyBytes);
    ReplyItems delivered = new ReplyItems(Long.MAX_VALUE);
    Reader by = reader;
    for (Start start : starts) {
      OpenStream stream = OpenStream.find(keys, start.key);
      if (stream == null) {
        continue;
      }
      List<Reply> entries;
      if (by != null && start.after.equals(StreamId.MAX)) {
        entries = readNew(group(stream, start.key, by), by, delivered, replyBytes / 2);
      } else {
        entries = read(stream, start, items);
        // As in Redis, reading a history also turns CLAIM off for the streams that follow.
        by = by == null ? null : new Reader(by.group, by.consumer, by.delivery, null);
      }
      if (entries != null) {
        items.add(start.key);
        items.add(Reply.array(entries));
      }
    }
    return items.size() == 0 ? null : items.mapOrPairs();
  }

  /** Whether {@link #serve} would report this stream. Changes nothing. */
  boolean isReady(KeySpace keys, Start start) {
    OpenStream stream = OpenStream.find(keys, start.key);
    if (stream == null) {
      return false;
    }
    if (reader != null && !start.after.equals(StreamId.MAX)) {
      return true;
    }
    return stream.hasAfter(reader == null ? start.after : group(stream, start.key, reader).lastId())
        || claimableAtMs(keys, start) <= keys.nowMs();
  }

  /** See {@link GroupClaims#claimableAtMs}. */
  long claimableAtMs(KeySpace keys, Start start) {
    if (reader == null || reader.minIdleMs == null) {
      return GroupClaims.NEVER;
    }
    return group(OpenStream.find(keys, start.key), start.key, reader).claims()
        .claimableAtMs(reader.minIdleMs);
  }

  /** Fails if one of these streams, or the group that reads it, has gone during the wait. Redis 7.4 answers as to a new command. */
  void requireGroup(KeySpace keys, List<Start> among) {
    if (reader == null) {
      return;
    }
    for (Start start : among) {
      if (StreamRules.of(keys) == StreamRules.REDIS_7_4) {
        group(OpenStream.find(keys, start.key), start.key, reader);
        continue;
      }
      Entry entry = keys.find(start.key);
      OpenStream stream = entry == null || entry.type() != Entry.STREAM
          ? null
          : OpenStream.find(keys, start.key);
      if (stream == null || OpenGroup.find(stream, reader.group) == null) {
        throw stream == null ? STREAM_GONE : GROUP_GONE;
      }
    }
  }

  /**
   * What does not fit comes with the next read: a refusal would come again and again, and the group would never get past it. Null: there is nothing, or no
   * room.
   *
   * @param enoughBytes of all streams together; the entry that goes beyond it is the last one
   */
  private @Nullable List<Reply> readNew(OpenGroup group, Reader by, ReplyItems counted, long enoughBytes) {
    List<Reply> entries = new ArrayList<>();
    if (by.minIdleMs != null && counted.bytes() < enoughBytes) {
      group.claims().claimOldest(by.consumer, by.minIdleMs, count, (entry, idleMs, deliveries) -> {
        entries.add(StreamReplies.claimed(entry, idleMs, deliveries, counted));
        return counted.bytes() < enoughBytes;
      });
    }
    if (counted.bytes() < enoughBytes && (count == 0 || entries.size() < count)) {
      group.readNew(by.consumer, count == 0 ? 0 : count - entries.size(), by.delivery, entry -> {
        entries.add(by.minIdleMs == null
            ? StreamReplies.entry(entry, counted)
            : StreamReplies.claimed(entry, 0, 0, counted));
        return counted.bytes() < enoughBytes;
      });
    }
    return entries.isEmpty() ? null : entries;
  }

  /** Null: the stream has nothing to say. What is pending is said even if it is nothing. */
  private @Nullable List<Reply> read(OpenStream stream, Start start, ReplyItems counted) {
    List<Reply> entries = new ArrayList<>();
    Consumer<StreamEntry> each = entry -> entries.add(StreamReplies.entry(entry, counted));
    StreamId from = start.after.next();
    if (from != null && reader != null) {
      group(stream, start.key, reader).readPending(reader.consumer, from, count, each);
      return entries;
    }
    if (from != null && !from.isAfter(stream.lastId())) {
      stream.range(from, StreamId.MAX, count, each);
    }
    return entries.isEmpty() ? null : entries;
  }
}
