package io.pika.node.export;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.PieceSource;
import java.nio.charset.StandardCharsets;

/**
 * One piece of what a leader sends for a range of slots. {@link End} or {@link Failure} is the last one.
 *
 * <pre>| 'D' | RDB entries |    | 'E' | next slot u32 |    | 'F' | error |</pre>
 */
public sealed interface ExportFrame {
  /** Encoded keys and values, cut at any byte. */
  record Data(Bytes entries) implements ExportFrame {}

  /** The slots before this one are complete. A leader that loses its range stops early. */
  record End(int nextSlot) implements ExportFrame {}

  /** The export cannot be completed. */
  record Failure(String error) implements ExportFrame {}

  default PieceSource.Piece encode() {
    return new PieceSource.Piece.Next(switch (this) {
      case Data(Bytes entries) -> Unpooled.copiedBuffer(new byte[]{'D'}, entries.array());
      case End(int nextSlot) -> Unpooled.buffer().writeByte('E').writeInt(nextSlot);
      case Failure(String error) -> Unpooled.copiedBuffer("F" + error, StandardCharsets.UTF_8);
    });
  }

  /** Releases the buffer. An empty one is a heartbeat, and yields empty data. */
  static ExportFrame decode(ByteBuf bytes) {
    try {
      return switch (bytes.isReadable() ? bytes.readByte() : 'D') {
        case 'D' -> new Data(Bytes.of(ByteBufUtil.getBytes(bytes)));
        case 'E' -> new End(bytes.readInt());
        case 'F' -> new Failure(bytes.toString(StandardCharsets.UTF_8));
        default -> new Failure("IOERR a slot's leader sent an unknown frame");
      };
    } finally {
      bytes.release();
    }
  }
}
