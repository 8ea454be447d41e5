package io.pika.node.storage.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.entry.SlotKey;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A page that is read in place says the same as the generated parser. */
class IndexNodePropertyTest {
  private static final BlockRef NAMED = BlockRef.newBuilder().setObject("1.pack").build();

  private final Random random = new Random(1);

  @Test
  void entriesEqualThoseOfTheParser() throws Exception {
    for (int round = 0; round < 400; round++) {
      byte[] raw = page(round % 2 == 0, random.nextInt(20)).toByteArray();
      assertSame(IndexNode.parse(raw, "1.pack"), IndexPage.parseFrom(raw));
    }
  }

  @Test
  void theCheckOfAFilterEqualsThatOfItsEntry() {
    int matches = 0;
    for (int round = 0; round < 3000; round++) {
      SlotKey from = SlotKey.of(random.nextInt(2), bytes(3));
      SlotKey to = random.nextBoolean() ? from : SlotKey.of(from.slot(), bytes(3));
      ChunkRef.Builder chunk = fill(ChunkRef.newBuilder()).setBlock(NAMED).setSlot(random.nextInt(2))
          .setFirstKey(ByteString.copyFrom(bytes(3)));
      if (random.nextBoolean()) {
        chunk.setFilter(ByteString.copyFrom(BloomFilter.build(new int[]{round, ~round})));
      }
      IndexNode node = IndexNode.of(page(true, 2).toBuilder().addChunks(chunk).build());
      boolean expected = node.entries().get(2).mayAffect(from, to, round);

      assertThat(node.mayAffect(2, from, to, round)).as("round %d", round).isEqualTo(expected);
      matches += expected ? 1 : 0;
    }
    assertThat(matches).isBetween(500, 2500);
  }

  /** The block's checksum finds real damage. This is what remains if a faulty writer has made a valid checksum. */
  @Test
  void aChangedPageIsAnErrorOrMeansWhatItMeansToTheParser() throws Exception {
    int errors = 0;
    for (int round = 0; round < 4000; round++) {
      byte[] raw = page(round % 2 == 0, 3).toByteArray();
      int at = random.nextInt(raw.length);
      if (round % 10 < 2) {
        raw = Arrays.copyOf(raw, at);
      } else {
        raw[at] = (byte) (raw[at] ^ (1 << random.nextInt(Byte.SIZE)));
      }
      IndexNode node;
      try {
        node = IndexNode.parse(raw, "1.pack");
      } catch (StorageException e) {
        assertThat(e).hasMessage("object 1.pack is damaged: invalid index");
        errors++;
        continue;
      }
      try {
        assertSame(node, IndexPage.parseFrom(raw));
      } catch (InvalidProtocolBufferException e) {
        // Only the parser checks the encoding of names. A wrong name is a missing object.
        assertThat(e).hasMessageContaining("invalid UTF-8");
      }
    }
    assertThat(errors).isBetween(800, 3200);
  }

  @Test
  void aPageWithoutAnObjectNameOrWithBothKindsOfEntriesIsDamaged() {
    for (IndexPage page : List.of(IndexPage.newBuilder().addChunks(ChunkRef.getDefaultInstance()).build(),
        page(true, 1).toBuilder().mergeFrom(page(false, 1)).build())) {
      assertThatThrownBy(() -> IndexNode.parse(page.toByteArray(), "1.pack"))
          .hasMessageContaining("1.pack is damaged");
    }
  }

  private static void assertSame(IndexNode node, IndexPage page) {
    assertThat(node.isLeaf()).isEqualTo(page.getPagesCount() == 0);
    assertThat(node.size()).isEqualTo(page.getChunksCount() + page.getPagesCount());
    String object = "";
    for (int i = 0; i < node.size(); i++) {
      IndexEntry entry = node.entries().get(i);
      BlockRef block = node.isLeaf() ? page.getChunks(i).getBlock() : page.getPages(i).getBlock();
      object = block.getObject().isEmpty() ? object : block.getObject();
      assertThat(entry.block()).isEqualTo(known(block.toBuilder().setObject(object)));
      assertThat(node.last(i)).isEqualTo(entry.last());
      if (node.isLeaf()) {
        assertThat(entry.toChunkRef())
            .isEqualTo(known(page.getChunks(i).toBuilder().setBlock(entry.block())));
      } else {
        IndexPageRef child = page.getPages(i);
        assertThat(entry.first()).isEqualTo(SlotKey.of(child.getSlot(), child.getFirstKey().toByteArray()));
        assertThat(entry.last()).isEqualTo(SlotKey.of(child.getLastSlot(), child.getLastKey().toByteArray()));
        assertThat(entry.rawBytes()).isEqualTo(child.getRawBytes());
      }
    }
  }

  private static Message known(Message.Builder message) {
    message.getAllFields().forEach((field, value) -> message.setField(field,
        value instanceof Message inner ? known(inner.toBuilder()) : value));
    return message.setUnknownFields(UnknownFieldSet.getDefaultInstance()).build();
  }

  private IndexPage page(boolean isLeaf, int entries) {
    IndexPage.Builder page = IndexPage.newBuilder().setUnknownFields(unknownFields());
    random.ints(random.nextInt(3)).forEach(page::addChunksAfter);
    for (int i = 0; i < entries; i++) {
      BlockRef.Builder block = fill(BlockRef.newBuilder());
      block.setObject(i == 0 ? "1.pack" : block.getObject());
      if (isLeaf) {
        page.addChunks(fill(ChunkRef.newBuilder()).setBlock(block));
      } else {
        page.addPages(fill(IndexPageRef.newBuilder()).setBlock(block));
      }
    }
    return page.build();
  }

  /** Goes by the descriptor, so that a new field of a chunk or a block fails the test until the page reads it. */
  private <B extends Message.Builder> B fill(B message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (!field.isRepeated() && random.nextInt(4) > 0) {
        message.setField(field, switch (field.getJavaType()) {
          case INT -> random.nextInt() >>> random.nextInt(Integer.SIZE);
          case LONG -> random.nextLong() >>> random.nextInt(Long.SIZE);
          case BOOLEAN -> random.nextBoolean();
          case STRING -> random.nextInt(100) + ".pack";
          case BYTE_STRING -> ByteString.copyFrom(bytes(random.nextInt(8) == 0 ? 300 : 12));
          case MESSAGE -> fill(message.newBuilderForField(field)).build();
          case FLOAT, DOUBLE, ENUM -> field.getDefaultValue();
        });
      }
    }
    message.setUnknownFields(unknownFields());
    return message;
  }

  private UnknownFieldSet unknownFields() {
    return random.nextInt(4) > 0
        ? UnknownFieldSet.getDefaultInstance()
        : UnknownFieldSet.newBuilder().addField(30 + random.nextInt(3000),
            UnknownFieldSet.Field.newBuilder().addVarint(random.nextLong()).addFixed32(random.nextInt())
                .addFixed64(random.nextLong()).addLengthDelimited(ByteString.copyFrom(bytes(9))).build())
            .build();
  }

  /** Few different values, so that keys are often equal or prefixes of each other. */
  private byte[] bytes(int maxLength) {
    byte[] bytes = new byte[random.nextInt(maxLength + 1)];
    for (int at = 0; at < bytes.length; at++) {
      bytes[at] = (byte) (random.nextInt(3) - 1);
    }
    return bytes;
  }
}
