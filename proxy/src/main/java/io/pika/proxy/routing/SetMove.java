package io.pika.proxy.routing;

import static io.pika.proxy.routing.KeysOverSlots.request;

import io.netty.buffer.ByteBufUtil;
import io.pika.core.model.Table;
import io.pika.proxy.protocol.PartForm;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/**
 * One SMOVE between two slots without a cross-slot transaction, in requests that nodes of every release understand.
 *
 * <p>It adds the member before it removes it, so a failure loses nothing. Opposite moves could still remove it from both sets, so each
 * set and member has a marker key. A move watches its source's marker, touches its destination's, adds, and removes only if the watch
 * holds. The move that touches last keeps the member in its destination, because every pending removal from there fails.
 */
final class SetMove {
  static final Reply.Err UNFINISHED = Reply
      .error("IOERR the member was added to the destination set, but may still be in the source set");
  private static final int MAX_ATTEMPTS = 32;
  private static final int MAX_BACKOFF_MS = 256;
  /** A number that hashes to each slot of the largest table, so that a marker's name does not change when slots split. */
  private static final int[] HASH_TAGS = hashTags();

  private final BiFunction<byte[], Request, Reply> leaders;
  private final LongConsumer backOff;
  private final byte[] source;
  private final byte[] destination;
  private final byte[] member;
  private final byte[] sourceMarker;

  /**
   * Prepares the move that the request describes.
   *
   * @param leaders sends a request to the leader of a key's slot, and throws if the reply is an error
   * @param backOff sleeps for a random time below the given milliseconds
   */
  SetMove(BiFunction<byte[], Request, Reply> leaders, LongConsumer backOff, Request request) {
    this.leaders = leaders;
    this.backOff = backOff;
    this.source = request.arg(1);
    this.destination = request.arg(2);
    this.member = request.arg(3);
    this.sourceMarker = marker(source, member);
  }

  Reply run() {
    if (number(source, "SCARD") == 0) {
      return Reply.ZERO;
    }
    // Refuses a destination of another type.
    number(destination, "SCARD");
    if (!isIn(source)) {
      return Reply.ZERO;
    }
    byte[] stamp = watchSource();
    touchDestination();
    number(destination, "SADD", member);
    return removeFromSource(stamp);
  }

  /** It never adds again, which would bring back a member that a client has taken from the destination. */
  private Reply removeFromSource(byte[] firstStamp) {
    byte[] stamp = firstStamp;
    boolean movedBack = false;
    for (int attempt = 1; !runIfUntouched(sourceMarker, stamp, request("SREM", source, member)); attempt++) {
      if (attempt == MAX_ATTEMPTS) {
        return UNFINISHED;
      }
      // A watch also fails if the leader has changed or has forgotten older writes. Then it fails for a key that nobody touches too.
      movedBack |= runIfUntouched(marker(source, sourceMarker), stamp, request("SCARD", source));
      backOff.accept(Math.min(1L << attempt, MAX_BACKOFF_MS));
      stamp = watchSource();
      if (!isIn(source)) {
        return Reply.ONE;
      }
      touchDestination();
      if (!isIn(destination)) {
        return movedBack ? Reply.ONE : UNFINISHED;
      }
    }
    return Reply.ONE;
  }

  private byte[] watchSource() {
    return Answers.bytes(leaders.apply(source, request("WATCH", sourceMarker)));
  }

  /** Creates and deletes the marker in one record, without keyspace events. */
  private void touchDestination() {
    byte[] marker = marker(destination, member);
    Request create = request("ZADD", marker, PartForm.bytes("0"), new byte[0]);
    Answers.array(leaders.apply(destination, PartForm.MAKE.request(List.of(marker, bytes(create)))));
  }

  /** Runs a command on the source as a transaction that watches a key. */
  private boolean runIfUntouched(byte[] key, byte[] stamp, Request command) {
    byte[] watched = ByteBuffer.allocate(stamp.length + Integer.BYTES + key.length).put(stamp)
        .putInt(key.length).put(key).array();
    Reply reply = leaders.apply(source, request("EXEC", watched, bytes(command)));
    if (Answers.isNothing(reply)) {
      return false;
    }
    if (Answers.array(reply).getFirst() instanceof Reply.Err error) {
      throw new RefusalException(error);
    }
    return true;
  }

  private boolean isIn(byte[] set) {
    return number(set, "SISMEMBER", member) == 1;
  }

  private long number(byte[] key, String command, byte[]... arguments) {
    return Answers.number(leaders.apply(key, request(command, key, arguments)));
  }

  /** A key in the set's slot, with the same name on every node. */
  static byte[] marker(byte[] set, byte[] member) {
    return PartForm.bytes(StagedKey.PREFIX + "{" + HASH_TAGS[SlotHash.slot(set, Table.MAX_SLOTS)] + "}"
        + UUID.nameUUIDFromBytes(bytes(Request.of(set, member))));
  }

  private static byte[] bytes(Request request) {
    return ByteBufUtil.getBytes(request.raw());
  }

  private static int[] hashTags() {
    int[] tags = new int[Table.MAX_SLOTS];
    int missing = tags.length;
    for (int tag = 1; missing > 0; tag++) {
      int slot = SlotHash.slot(PartForm.bytes(Integer.toString(tag)), tags.length);
      if (tags[slot] == 0) {
        tags[slot] = tag;
        missing--;
      }
    }
    return tags;
  }
}
