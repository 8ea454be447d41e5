package io.pika.node.wal.transport;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A request or reply between raft members: {@code | type 1 | group 4 | length 4 | body |}. */
public final class Frame {
  static final int REPLY = 1;
  /** The body is a message in UTF-8. */
  static final int ERROR = 2;
  static final int STATUS = 3;
  static final int REQUEST_VOTE = 4;
  static final int APPEND_ENTRIES = 5;
  static final int INSTALL_SNAPSHOT = 6;
  static final int START_ELECTION = 7;
  private static final int SERVICE_CALL = 8;

  /** In place of a group: the node-wide services of raft tables. */
  public static final int ANNOUNCEMENTS = -1;
  public static final int SLOT_COPIES = -2;

  private static final int MAX_BODY_BYTES = 4 << 20;

  public final int type;
  public final int group;
  public final byte[] body;

  public Frame(int type, int group, byte[] body) {
    this.type = type;
    this.group = group;
    this.body = body;
  }

  public static Frame toService(int service, byte[] body) {
    return new Frame(SERVICE_CALL, service, body);
  }

  static Frame read(DataInputStream in) throws IOException {
    int type = in.readByte();
    int group = in.readInt();
    int length = in.readInt();
    if (length < 0 || length > MAX_BODY_BYTES) {
      throw new IOException("a raft message has the invalid length " + length);
    }
    byte[] body = new byte[length];
    in.readFully(body);
    return new Frame(type, group, body);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeByte(type);
    out.writeInt(group);
    out.writeInt(body.length);
    out.write(body);
    out.flush();
  }

  /** The reply to this request. */
  public Frame answer(RaftNetwork.@Nullable Handler handler) {
    try {
      return handler == null
          ? error("it runs no member of the group")
          : new Frame(REPLY, group, handler.handle(this));
    } catch (IOException | RuntimeException failure) {
      return error(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    }
  }

  private Frame error(String message) {
    return new Frame(ERROR, group, message.getBytes(StandardCharsets.UTF_8));
  }

  /** The body of this reply, unless it is an error. */
  public byte[] result() throws IOException {
    if (type != REPLY) {
      throw new IOException(new String(body, StandardCharsets.UTF_8));
    }
    return body;
  }
}
