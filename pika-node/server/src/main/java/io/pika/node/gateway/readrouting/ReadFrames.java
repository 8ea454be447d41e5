package io.pika.node.gateway.readrouting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.node.log.position.Position;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The bodies of the peer requests for barriers and replica reads, from feature level 2. Big endian. Decoders borrow their buffer and throw
 * {@link IndexOutOfBoundsException} if it is truncated. A position is {@code | epoch 8 | index 8 |}.
 *
 * <pre>
 * barrier | 0x10 | for each: slot 2 |
 * answer  | for each slot: position |
 * reads   | 0x11 | partition version 4 | for each: slot 2, minimum position, arguments 2, for each: length 4, bytes |
 * answer  | for each of the leading reads that ran: position, length 4, RESP reply |
 * </pre>
 */
public final class ReadFrames {
  public static final byte BARRIER = 0x10;
  public static final byte READS = 0x11;

  /** A read that may run once its slot has reached a position. */
  public record Read(int slot, Position minimum, Request request) {}

  /** Reads of one connection, in order, with the version of the partitioning that gave their slots. */
  public record Reads(int partitionVersion, List<Read> reads) {}

  /** A reply, and the position of the slot that it was read from. The reply is on the heap and need not be released. */
  record Result(Position position, Reply reply) {}

  private ReadFrames() {}

  static ByteBuf encodeBarrier(int[] slots) {
    ByteBuf out = Unpooled.buffer(1 + Short.BYTES * slots.length).writeByte(BARRIER);
    for (int slot : slots) {
      out.writeShort(slot);
    }
    return out;
  }

  public static int[] decodeBarrier(ByteBuf in) {
    int[] slots = new int[Math.ceilDiv(in.skipBytes(1).readableBytes(), Short.BYTES)];
    Arrays.setAll(slots, _ -> in.readUnsignedShort());
    return slots;
  }

  public static ByteBuf encodePositions(List<Position> positions) {
    ByteBuf out = Unpooled.buffer(2 * Long.BYTES * positions.size());
    positions.forEach(position -> writePosition(position, out));
    return out;
  }

  static List<Position> decodePositions(ByteBuf in) {
    List<Position> positions = new ArrayList<>();
    while (in.isReadable()) {
      positions.add(readPosition(in));
    }
    return positions;
  }

  static ByteBuf encodeReads(Reads batch) {
    ByteBuf out = Unpooled.buffer().writeByte(READS).writeInt(batch.partitionVersion);
    for (Read read : batch.reads) {
      writePosition(read.minimum, out.writeShort(read.slot));
      out.writeShort(read.request.size());
      for (int i = 0; i < read.request.size(); i++) {
        out.writeInt(read.request.argLength(i)).writeBytes(read.request.arg(i));
      }
    }
    return out;
  }

  public static Reads decodeReads(ByteBuf in) {
    int partitionVersion = in.skipBytes(1).readInt();
    List<Read> reads = new ArrayList<>();
    do {
      int slot = in.readUnsignedShort();
      Position minimum = readPosition(in);
      byte[][] arguments = new byte[in.readUnsignedShort()][];
      Objects.checkIndex(0, arguments.length);
      Arrays.setAll(arguments, _ -> readBytes(in));
      reads.add(new Read(slot, minimum, Request.of(arguments)));
    } while (in.isReadable());
    return new Reads(partitionVersion, reads);
  }

  /** Appends to the answer to a batch of reads. */
  public static void writeResult(Position position, Reply reply, int protocol, ByteBuf out) {
    writePosition(position, out);
    int start = out.writeInt(0).writerIndex();
    ReplyEncoder.write(reply, protocol, out);
    out.setInt(start - Integer.BYTES, out.writerIndex() - start);
  }

  static List<Result> decodeResults(ByteBuf in) {
    List<Result> results = new ArrayList<>();
    while (in.isReadable()) {
      results.add(new Result(readPosition(in), Reply.raw(Unpooled.wrappedBuffer(readBytes(in)))));
    }
    return results;
  }

  /** Decodes and releases an answer. Null if the request failed or the answer is malformed. */
  static <T> @Nullable T open(PeerOutcome outcome, Function<ByteBuf, T> decoder) {
    if (outcome instanceof PeerOutcome.Continues unexpected) {
      unexpected.bytes().release();
    }
    return outcome instanceof PeerOutcome.Answered(ByteBuf answer) ? open(answer, decoder) : null;
  }

  /** Decodes and releases a frame. Null if it is malformed. */
  public static <T> @Nullable T open(ByteBuf frame, Function<ByteBuf, T> decoder) {
    try {
      return decoder.apply(frame);
    } catch (IndexOutOfBoundsException truncated) {
      return null;
    } finally {
      frame.release();
    }
  }

  private static void writePosition(Position position, ByteBuf out) {
    out.writeLong(position.epoch()).writeLong(position.index());
  }

  private static Position readPosition(ByteBuf in) {
    return new Position(in.readLong(), in.readLong());
  }

  private static byte[] readBytes(ByteBuf in) {
    int length = in.readInt();
    byte[] bytes = new byte[Objects.checkIndex(length, in.readableBytes() + 1)];
    in.readBytes(bytes);
    return bytes;
  }
}
