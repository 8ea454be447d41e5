package io.pika.node.wal.stream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The frames of an append stream: {@code | length 4 | call id 4 | protobuf message |}. A reply has the id of its request. One thread may
 * read while another writes.
 */
final class FrameStream implements AutoCloseable {
  /** The call id of a {@code WalStreamHello}, and of the empty reply that accepts the first one. */
  static final int HELLO = 0;
  private static final int HEADER_BYTES = 8;

  private final ByteStream bytes;
  /** Small frames are read with one system call. Holds the unconsumed bytes from position to limit. */
  private final ByteBuffer input = ByteBuffer.allocate(8 << 10).flip();
  /** The frame whose body is incomplete. It survives a timeout. */
  private @Nullable Frame partial;

  record Frame(int id, ByteBuffer body) {
    /** The message shares the body. */
    <M> M parse(Parser<M> parser) throws IOException {
      CodedInputStream in = UnsafeByteOperations.unsafeWrap(body.array(), body.arrayOffset(), body.capacity())
          .newCodedInput();
      in.enableAliasing(true);
      return parser.parseFrom(in);
    }
  }

  FrameStream(ByteStream bytes) {
    this.bytes = bytes;
  }

  /** Null at the deadline; the next call continues where this one stopped. */
  @Nullable
  Frame read(int maxBodyBytes, long deadline) throws IOException {
    Frame frame = partial == null ? readHeader(maxBodyBytes, deadline) : partial;
    partial = frame;
    if (frame == null) {
      return null;
    }
    while (frame.body.hasRemaining()) {
      if (!bytes.read(frame.body, deadline)) {
        return null;
      }
    }
    partial = null;
    return frame;
  }

  /** Also takes as much of the body as has been read. */
  private @Nullable Frame readHeader(int maxBodyBytes, long deadline) throws IOException {
    while (input.remaining() < HEADER_BYTES) {
      boolean more = bytes.read(input.compact(), deadline);
      input.flip();
      if (!more) {
        return null;
      }
    }
    int length = input.getInt();
    if (length < 0 || length > maxBodyBytes) {
      throw new IOException("a frame has the invalid length " + length);
    }
    Frame frame = new Frame(input.getInt(), ByteBuffer.allocate(length));
    int buffered = Math.min(length, input.remaining());
    frame.body.put(input.array(), input.position(), buffered);
    input.position(input.position() + buffered);
    return frame;
  }

  /** See {@link ByteStream#write}. */
  void write(int id, MessageLite message, long deadline) throws IOException {
    int length = message.getSerializedSize();
    ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + length).putInt(length).putInt(id);
    message.writeTo(CodedOutputStream.newInstance(frame.array(), HEADER_BYTES, length));
    bytes.write(frame.clear(), deadline);
  }

  @Override
  public void close() {
    bytes.close();
  }
}
