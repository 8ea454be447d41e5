package io.pika.node.store.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.log.LogRecord;
import io.pika.node.log.LogRecord.Delete;
import io.pika.node.log.LogRecord.Effect;
import io.pika.node.log.LogRecord.Put;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Entry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RecordTextTest {
  private final RecordText text = new RecordText();

  private static byte[] bytes(String word) {
    return word.getBytes(StandardCharsets.ISO_8859_1);
  }

  private String of(Effect... effects) {
    String all = text.of(new LogRecord(5, 3, 2, 17, 1_000, 1, 0, List.of(effects)));
    String head = "# 1970-01-01T00:00:01Z epoch 2 index 17\n";
    assertThat(all).startsWith(head);
    return all.substring(head.length());
  }

  private static Put meta(String key, Entry entry) {
    return new Put(Layout.meta(bytes(key)), Layout.encode(entry));
  }

  @Test
  void stringsAreCommandsThatRedisCliTakes() {
    assertThat(of(meta("name", Entry.string(bytes("a \"b\"\n\u00ff\\"), 0))))
        .isEqualTo("SET \"name\" \"a \\\"b\\\"\\x0a\\xff\\\\\"\n");
    assertThat(of(meta("name", Entry.string(bytes("a"), 7_000)), new Put(Layout.expiry(7_000, bytes("name")),
        Layout.NO_VALUE))).isEqualTo("SET \"name\" \"a\" PXAT 7000\n");
    assertThat(of(new Delete(Layout.meta(bytes("name"))))).isEqualTo("DEL \"name\"\n");
  }

  @Test
  void aPackedCollectionIsListedWhole() {
    Put head = meta("user", Entry.collection(Entry.HASH, new CollectionHead(1048576, 1, new byte[0]), 0));
    byte[] packed = Objects
        .requireNonNull(PackedRows.EMPTY.with(bytes("city"), bytes("Rome")).pack(head.value()));
    assertThat(of(new Put(head.key(), packed)).lines()).containsExactly(
        "# HASH \"user\": all elements were replaced",
        "# HASH \"user\": element \"city\" is now \"Rome\"");
  }

  @Test
  void elementsAreRemarksWithTheKeyThatTheyBelongTo() {
    Put element = new Put(Layout.element(1048576, bytes("city")), bytes("Rome"));
    assertThat(of(element)).isEqualTo("# collection 1048576: element \"city\" is now \"Rome\"\n");
    assertThat(
        of(element,
            meta("user", Entry.collection(Entry.HASH, new CollectionHead(1048576, 1, new byte[0]), 0))))
        .isEqualTo("# HASH \"user\": element \"city\" is now \"Rome\"\n");
    assertThat(of(new Delete(element.key()))).isEqualTo("# HASH \"user\": element \"city\" was deleted\n");
  }
}
