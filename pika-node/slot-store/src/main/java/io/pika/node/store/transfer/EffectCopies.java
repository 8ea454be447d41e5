package io.pika.node.store.transfer;

import io.pika.node.log.LogRecord;
import io.pika.node.log.RecordView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Copies a record's effects to the heap. Unlike {@link LogRecord#decode}, it also reads decrypted records. */
final class EffectCopies implements RecordView.Effects {
  private final List<LogRecord.Effect> effects = new ArrayList<>();

  private EffectCopies() {}

  static List<LogRecord.Effect> of(RecordView record) {
    EffectCopies copies = new EffectCopies();
    record.replay(copies);
    return copies.effects;
  }

  @Override
  public void put(ByteBuffer key, ByteBuffer value) {
    effects.add(new LogRecord.Put(copy(key), copy(value)));
  }

  @Override
  public void delete(ByteBuffer key) {
    effects.add(new LogRecord.Delete(copy(key)));
  }

  @Override
  public void deleteRange(ByteBuffer from, ByteBuffer to) {
    effects.add(new LogRecord.DeleteRange(copy(from), copy(to)));
  }

  private static byte[] copy(ByteBuffer field) {
    byte[] bytes = new byte[field.remaining()];
    field.get(bytes);
    return bytes;
  }
}
