package io.pika.proxy.peer;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A command on its way to the leader of its slots.
 *
 * @param slotFrom first slot; of a command with a key, the key's slot
 * @param slotTo last slot, inclusive; equal to {@code slotFrom} for a command with a key
 * @param epoch of the slots as the sender knows it; the receiver refuses any other
 * @param order see {@link PeerServer}
 * @param protocol the client's RESP version, 2 or 3: the reply is made for it
 * @param timeoutMs how long the sender waits for the answer
 * @param command the request exactly as the client sent it; whoever holds the record owns one reference
 * @param client 1 to {@link #MAX_CLIENT}: the request need only stay in order with those of the same number; 0: none. Needs feature
 *     level 2, and replaces {@code slotTo} on the wire
 * @param tag null unless the sender repeats the request after an unknown outcome. Needs feature level 2
 */
public record PeerRequest(int table, int slotFrom, int slotTo, long epoch, Order order, int protocol,
    int timeoutMs, ByteBuf command, int client, @Nullable RequestTag tag) {
  public static final int MAX_CLIENT = 0xffff;
  /** As a timeout: none. */
  public static final int FOR_EVER = Integer.MAX_VALUE;

  public PeerRequest(int table, int slotFrom, int slotTo, long epoch, Order order, int protocol,
      int timeoutMs, ByteBuf command) {
    this(table, slotFrom, slotTo, epoch, order, protocol, timeoutMs, command, 0);
  }

  public PeerRequest(int table, int slotFrom, int slotTo, long epoch, Order order, int protocol,
      int timeoutMs, ByteBuf command, int client) {
    this(table, slotFrom, slotTo, epoch, order, protocol, timeoutMs, command, client, null);
  }

  /** How a request stands to others of the sender's. The codes are on the wire and never change. */
  public enum Order {
    /** Behind others for its slot that have no answer yet. */
    NEXT(0),
    /** Nothing of the sender's is under way in its slot. */
    FIRST(1),
    /** Over all the slots it names, alone: a command that works on a whole table, or a streak with keys in some of them. */
    NONE(2);

    private static final Order[] BY_CODE = values();

    final int code;

    Order(int code) {
      this.code = code;
    }

    static @Nullable Order of(int code) {
      return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
  }
}
