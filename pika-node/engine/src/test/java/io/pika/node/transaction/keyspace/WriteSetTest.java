package io.pika.node.transaction.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Entry;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Prepared write sets are stored, so version 1 must stay readable. */
class WriteSetTest {
  private static final byte[] K = {'k'};
  private static final byte[] V = {'v'};
  private static final byte[] VERSION_1 = hex("""
      01
      03  01 00  02 01 016b 00  03 01 016b 01
      0c
      01 016b 02 ac02 10 0000000000000001 0000000000000002
      02 016b
      03 016b
      04 016b 0176
      05 016b ac02
      06
      07 67 0364656c 016b
      08 01 016b 0176
      09 01 016b 0176
      0a 02 016b 0176
      0b 03 016b
      0c 02 016b 00
      """);

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
  }

  @Test
  void version1KeepsItsBytes() {
    WriteSet all = new WriteSet(
        List.of(new WriteSet.Declared(1, null),
            new WriteSet.Declared(2, new CollectionRef(K, CollectionRef.Part.ELEMENTS)),
            new WriteSet.Declared(3, new CollectionRef(K, CollectionRef.Part.FIELD_EXPIRIES))),
        List.of(new Write.Put(K, Entry.collection(Entry.HASH, new CollectionHead(1, 2, new byte[0]), 300)),
            new Write.Delete(K),
            new Write.DeleteEmptied(K), new Write.Rename(K, V), new Write.Expire(K, 300), new Write.Clear(),
            new Write.Announce('g', "del", K),
            new Write.Publish(true, K, V), new Write.PutElement(1, K, V), new Write.AddElement(2, K, V),
            new Write.DeleteElement(3, K),
            new Write.DeleteElements(2, NameRange.of(K, null))));
    assertThat(all.encode()).isEqualTo(VERSION_1);
    assertThat(WriteSet.decode(VERSION_1).encode()).isEqualTo(VERSION_1);
  }

  @Test
  void aTruncatedWriteSetIsRejected() {
    IntStream.range(0, VERSION_1.length)
        .forEach(length -> assertThatThrownBy(() -> WriteSet.decode(Arrays.copyOf(VERSION_1, length)))
            .isInstanceOf(IllegalArgumentException.class));
  }

  @ParameterizedTest
  @CsvSource({"02 00 00, needs a newer version", "01 00 01 7f, malformed", "01 00 01 0b 05 016b, malformed",
      "01 00 00 06, malformed",
      "01 00 01 01 016b 02 00 0100, malformed collection head"})
  void anInvalidWriteSetIsRejected(String bytes, String error) {
    assertThatThrownBy(() -> WriteSet.decode(hex(bytes))).isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(error);
  }
}
