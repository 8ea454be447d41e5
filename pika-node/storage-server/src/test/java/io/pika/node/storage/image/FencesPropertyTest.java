package io.pika.node.storage.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FencesPropertyTest {
  private static final byte[] BYTES = {0, 1, 127, -128, -1};
  /** A word has 16 bits for the slot, and a version 1 index ends with the largest. */
  private static final List<Integer> SLOTS = List.of(0, 1, 2, 0x7fff, 0x8000, 0xfffe, 0xffff, 0x10000,
      Integer.MAX_VALUE);

  private final Random random = new Random(1);

  @Test
  void aSearchEqualsAPlainBinarySearch() {
    for (int page = 0; page < 500; page++) {
      int slot = slot();
      byte[] prefix = extend(new byte[0], random.nextInt(20));
      int outlierPercent = List.of(0, 5, 50).get(page % 3);
      List<SlotKey> lastKeys = Stream.generate(() -> key(slot, prefix, outlierPercent))
          .limit(random.nextInt(page % 2 == 0 ? 6 : 150)).distinct().sorted().toList();
      Fences fences = IndexNode.of(IndexPage.newBuilder()
          .addAllChunks(lastKeys.stream().map(FencesPropertyTest::chunkEndingAt).toList()).build()).fences();

      List<SlotKey> targets = new ArrayList<>(lastKeys);
      Stream.generate(() -> key(slot, prefix, 30)).limit(100).forEach(targets::add);
      for (SlotKey target : targets) {
        int found = Collections.binarySearch(lastKeys, target);
        assertThat(fences.countBefore(target)).as("page %d", page).isEqualTo(found < 0 ? -found - 1 : found);
      }
    }
  }

  /** An outlier has only a part of the prefix, and may be in another slot. */
  private SlotKey key(int slot, byte[] prefix, int outlierPercent) {
    if (random.nextInt(100) >= outlierPercent) {
      return SlotKey.of(slot, extend(prefix, random.nextInt(12)));
    }
    return SlotKey.of(random.nextBoolean() ? slot : slot(),
        extend(Arrays.copyOf(prefix, random.nextInt(prefix.length + 1)), random.nextInt(4)));
  }

  private int slot() {
    return SLOTS.get(random.nextInt(SLOTS.size()));
  }

  /** Most bytes are zero, as the padding of a word is, so that many words are equal. */
  private byte[] extend(byte[] start, int count) {
    byte[] key = Arrays.copyOf(start, start.length + count);
    for (int at = start.length; at < key.length; at++) {
      key[at] = random.nextBoolean() ? 0 : BYTES[random.nextInt(BYTES.length)];
    }
    return key;
  }

  private static ChunkRef chunkEndingAt(SlotKey last) {
    return ChunkRef.newBuilder().setBlock(BlockRef.newBuilder().setObject("1.pack")).setSlot(last.slot())
        .setLastKey(ByteString.copyFrom(Keys.copy(last.key()))).build();
  }
}
