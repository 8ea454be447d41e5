package io.pika.node.type.string;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The BITOP operators of Redis 8.2, which compare the first source with the others. */
public enum BitmapSetOperation {
  /** Set in the first source and in no other. */
  DIFF,
  /** Set in another source and not in the first. */
  DIFF1,
  /** Set in the first source and in another. */
  ANDOR,
  /** Set in exactly one source. */
  ONE;

  /** Stores the result and returns its length, that of the longest source. An empty result deletes the target. */
  public int store(KeySpace keys, byte[] target, List<byte[]> sources) {
    byte[] first = read(keys, sources.getFirst());
    byte[] others = new byte[first.length];
    byte[] repeated = new byte[first.length];
    Map<Bytes, Integer> mentions = new HashMap<>();
    for (byte[] source : sources.subList(1, sources.size())) {
      // A third mention of a key changes no result.
      if (mentions.merge(Bytes.of(source), 1, Integer::sum) > 2) {
        continue;
      }
      byte[] value = read(keys, source);
      if (value.length > others.length) {
        others = Arrays.copyOf(others, value.length);
        repeated = Arrays.copyOf(repeated, value.length);
      }
      for (int i = 0; i < value.length; i++) {
        repeated[i] |= (byte) (others[i] & value[i]);
        others[i] |= value[i];
      }
    }
    for (int i = 0; i < others.length; i++) {
      others[i] = (byte) apply(i < first.length ? first[i] : 0, others[i], repeated[i]);
    }
    if (others.length == 0) {
      keys.delete(target);
    } else {
      keys.put(target, Entry.string(others, 0));
    }
    return others.length;
  }

  private int apply(int first, int others, int repeated) {
    return switch (this) {
      case DIFF -> first & ~others;
      case DIFF1 -> ~first & others;
      case ANDOR -> first & others;
      case ONE -> (first ^ others) & ~repeated;
    };
  }

  private static byte[] read(KeySpace keys, byte[] key) {
    Entry entry = Strings.find(keys, key);
    return entry == null ? new byte[0] : entry.value();
  }
}
