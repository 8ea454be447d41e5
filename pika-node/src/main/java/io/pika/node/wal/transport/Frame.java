package io.pika.node.wal.transport;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** A request or reply on raft-port: {@code | type 1 | group 4 | length 4 | body |}. */
final class Frame {
  static final int REPLY = 1;
  /** The body is a message in UTF-8. */
  static final int ERROR = 2;
  static final int STATUS = 3;
  static final int REQUEST_VOTE = 4;
  static final int APPEND_ENTRIES = 5;
  static final int INSTALL_SNAPSHOT = 6;
  static final int START_ELECTION = 7;
  private static final int MAX_BODY_BYTES = 4 << 20;

  final int type;
  final int group;
  final byte[] body;

  Frame(int type, int group, byte[] body) {
    this.type = type;
    this.group = group;
    this.body = body;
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
}
