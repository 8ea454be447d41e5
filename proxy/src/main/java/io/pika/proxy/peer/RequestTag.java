package io.pika.proxy.peer;

import io.netty.buffer.ByteBuf;

/**
 * Identifies a request to a serverless table across attempts, so that a compute node executes it once. See docs/internals/protocols.md.
 *
 * <pre>| session 8 | cell 4 | part 2 | sequence 8 | acknowledged 8 | attempt 4 | pipelined 1 |</pre>
 *
 * @param session a random id of one sender's requests to one table
 * @param cell where the reply is stored. No two unanswered requests of a session share one
 * @param part a command's position in its fast-path frame, from 1; otherwise 0
 * @param sequence unique and increasing within the session
 * @param acknowledged no request with a lower sequence will be replayed
 * @param attempt the number of earlier attempts whose outcome is unknown
 * @param pipelined whether earlier requests of the same client may be unanswered
 */
public record RequestTag(long session, int cell, int part, long sequence, long acknowledged, int attempt,
    boolean pipelined) {
  /** For a request that is safe to execute again: it changes no data, and no write is pipelined behind it. */
  public static final RequestTag REPEATABLE = new RequestTag(0, 0, 0, 0, 0, 0, false);
  static final int BYTES = 35;
  /** A bit of the attempt. Earlier releases take it for a late attempt and run the request, which only a reshard cannot allow. */
  private static final int LOOKUP = 1 << 30;

  public boolean isRepeatable() { return session == 0; }

  public boolean isReplay() { return attempt > 0; }

  /** Whether this replay only asks for a stored reply, because another table has replaced this one. */
  public boolean isLookup() {
    return (attempt & LOOKUP) != 0;
  }

  public RequestTag asLookup() {
    return new RequestTag(session, cell, part, sequence, acknowledged, attempt | LOOKUP, pipelined);
  }

  /** The tag of one command of this frame. */
  public RequestTag withPart(int position) {
    return new RequestTag(session, cell, position, sequence, acknowledged, attempt, pipelined);
  }

  void write(ByteBuf out) {
    out.writeLong(session).writeInt(cell).writeShort(part).writeLong(sequence).writeLong(acknowledged)
        .writeInt(attempt).writeBoolean(pipelined);
  }

  static RequestTag read(ByteBuf in) throws BadFrameException {
    if (in.readableBytes() < BYTES) {
      throw new BadFrameException("malformed request header: the tag is truncated");
    }
    return new RequestTag(in.readLong(), in.readInt(), in.readUnsignedShort(), in.readLong(), in.readLong(),
        in.readInt(), in.readBoolean());
  }
}
