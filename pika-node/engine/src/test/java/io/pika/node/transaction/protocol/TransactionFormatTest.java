package io.pika.node.transaction.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.api.WatchStamp;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Fixtures of version 1. These bytes are stored or sent between versions, and must stay readable. */
class TransactionFormatTest {
  private static final TransactionId ID = new TransactionId(-2, 1);
  private static final String ID_HEX = "fffffffffffffffe 0000000000000001";
  private static final Bytes DATA = Bytes.of("ab");
  private static final String DATA_HEX = "00000002 6162";
  private static final Map<Message, String> MESSAGES = Map.of(
      new Message.Lock(ID, 3, 4, List.of(new Message.WatchedKey(DATA, new WatchStamp(5, 5, 5, 5, 5, 5))),
          DATA),
      "01 4c" + ID_HEX + "00000003 0000000000000004 00000001" + DATA_HEX + "0000000000000005".repeat(6)
          + DATA_HEX,
      new Message.Read(ID, 3, 4, DATA), "01 52" + ID_HEX + "0000000000000003 0000000000000004" + DATA_HEX,
      new Message.Release(ID, 3), "01 55" + ID_HEX + "0000000000000003",
      new Message.Prepare(ID, 3, 4, 5, DATA),
      "01 50" + ID_HEX + "0000000000000003 00000004 0000000000000005" + DATA_HEX,
      new Message.Decide(ID, 3, List.of(4), 5, 6, DATA, List.of(ID)),
      "01 44" + ID_HEX + "0000000000000003 00000001 00000004 00000005 0000000000000006" + DATA_HEX
          + "00000001" + ID_HEX,
      new Message.Commit(ID), "01 43" + ID_HEX,
      new Message.Abort(ID), "01 41" + ID_HEX,
      new Message.Resolve(ID), "01 51" + ID_HEX,
      new Message.Forget(List.of(ID)), "01 46 00000001" + ID_HEX);

  @Test
  void preparedRowKeepsItsFormat() {
    PreparedRow row = new PreparedRow(ID, 3, 4, 5, DATA);
    byte[] value = hex("01" + ID_HEX + "00000003 00000004 0000000000000005" + DATA_HEX);
    assertThat(TransactionKeys.prepared()).isEqualTo(hex("04 02")).startsWith(InternalKeys.PREFIX);
    assertThat(row.encode()).isEqualTo(value);
    assertThat(PreparedRow.decode(value)).isEqualTo(row);
    value[0] = 3;
    assertThatIllegalArgumentException().isThrownBy(() -> PreparedRow.decode(value))
        .withMessageContaining("version 3");
  }

  @Test
  void rowsOfATransactionBetweenTablesKeepTheirFormat() {
    PreparedRow prepared = new PreparedRow(ID, 3, 4, 5, DATA, 9);
    byte[] preparedValue = hex("02" + ID_HEX + "00000003 00000004 0000000000000005" + DATA_HEX + "00000009");
    DecisionRow decision = new DecisionRow(ID, 3, 64, List.of(5), 7);
    byte[] decisionValue = hex("02 0000000000000003 00000040 00000001 00000005 00000007");

    assertThat(prepared.encode()).isEqualTo(preparedValue);
    assertThat(PreparedRow.decode(preparedValue)).isEqualTo(prepared);
    assertThat(decision.encode()).isEqualTo(decisionValue);
    assertThat(DecisionRow.decode(DecisionRow.key(ID), decisionValue)).isEqualTo(decision);
  }

  @Test
  void decisionRowKeepsItsFormat() {
    DecisionRow row = new DecisionRow(ID, 3, 64, List.of(5, 6));
    byte[] key = hex("04 03" + ID_HEX);
    byte[] value = hex("01 0000000000000003 00000040 00000002 00000005 00000006");
    assertThat(DecisionRow.key(ID)).isEqualTo(key);
    assertThat(row.encode()).isEqualTo(value);
    assertThat(DecisionRow.decode(key, value)).isEqualTo(row);
  }

  @Test
  void messagesKeepTheirFormat() {
    MESSAGES.forEach((message, fixture) -> {
      assertThat(MessageCodec.request(message).arg(1)).isEqualTo(hex(fixture));
      assertThat(decode(hex(fixture))).isEqualTo(message);
    });
  }

  @Test
  void responsesKeepTheirFormat() {
    Map.of(new Response.Locked(3, 4, DATA), "01 6c 0000000000000003 0000000000000004" + DATA_HEX,
        new Response.Data(DATA), "01 72" + DATA_HEX, Response.BUSY, "01 62", Response.TOUCHED, "01 74",
        Response.LOST, "01 78",
        Response.DONE, "01 64", Response.COMMITTED, "01 63", Response.ABORTED, "01 61")
        .forEach((response, fixture) -> {
          assertThat(((Reply.Bulk) MessageCodec.reply(response)).bytes()).isEqualTo(hex(fixture));
          assertThat(MessageCodec.response(Reply.bulk(hex(fixture)))).isEqualTo(response);
        });
  }

  @Test
  void malformedMessagesAreRefused() {
    for (String fixture : MESSAGES.values()) {
      byte[] whole = hex(fixture);
      for (int length = 0; length < whole.length; length++) {
        assertRefused(Arrays.copyOf(whole, length));
      }
      assertRefused(hex(fixture + "00"));
    }
    List.of("01 00", "01 46 7fffffff", "01 46 ffffffff").forEach(bad -> assertRefused(hex(bad)));
  }

  private static void assertRefused(byte[] message) {
    assertThatIllegalArgumentException().isThrownBy(() -> decode(message));
  }

  private static Message decode(byte[] message) {
    return MessageCodec.message(Request.of(Bytes.of("PKTX").array(), message));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }
}
