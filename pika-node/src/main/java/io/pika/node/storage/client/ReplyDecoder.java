package io.pika.node.storage.client;

import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableSource;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.store.api.SlotEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns load replies into entries. A key or value that spans replies is assembled in its final array. */
public final class ReplyDecoder {
  private final TableSource.Sink sink;
  private int length;
  /** How many bytes of the current field's length prefix have been read. */
  private int lengthBytes;
  private byte[] field = new byte[0];
  private int filled;
  private byte @Nullable [] key;

  public ReplyDecoder(TableSource.Sink sink) {
    this.sink = sink;
  }

  public void accept(LoadReply reply) throws StorageException {
    byte[] in = reply.getEntries().toByteArray();
    List<SlotEntry> entries = new ArrayList<>();
    for (int at = 0; at < in.length;) {
      at = readField(in, at, entries);
    }
    if (!entries.isEmpty()) {
      sink.entries(reply.getSlot(), entries);
    }
    if (reply.hasEnd()) {
      if (key != null || lengthBytes > 0) {
        throw StorageException
            .unavailable("the storage server ended slot " + reply.getSlot() + " inside an entry");
      }
      sink.end(reply.getSlot(), Checkpoints.decode(reply.getEnd()));
    }
  }

  /** Continues the current key or value, and returns the offset after the bytes it used. */
  private int readField(byte[] in, int from, List<SlotEntry> entries) {
    int at = from;
    if (lengthBytes < Integer.BYTES) {
      for (; lengthBytes < Integer.BYTES; lengthBytes++) {
        if (at == in.length) {
          return at;
        }
        length = length << Byte.SIZE | (in[at++] & 0xFF);
      }
      field = new byte[length];
      filled = 0;
    }
    int count = Math.min(length - filled, in.length - at);
    System.arraycopy(in, at, field, filled, count);
    filled += count;
    if (filled == length) {
      lengthBytes = 0;
      if (key == null) {
        key = field;
      } else {
        entries.add(new SlotEntry(key, field));
        key = null;
      }
    }
    return at + count;
  }
}
