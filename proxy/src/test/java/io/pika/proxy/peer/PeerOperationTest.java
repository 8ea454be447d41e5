package io.pika.proxy.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.RequestParser;
import org.junit.jupiter.api.Test;

/** Released nodes send and expect these bytes. */
class PeerOperationTest {
  private static final Bytes TICKET = Bytes.of("0123456789abcdef");
  private static final String TICKET_BYTES = "$16\r\n0123456789abcdef\r\n";
  private static final Bytes COMMAND = Bytes.of("*3\r\n$5\r\nBLPOP\r\n$1\r\nq\r\n$1\r\n0\r\n");
  private static final String COMMAND_BYTES = "$29\r\n" + COMMAND.utf8() + "\r\n";
  private static final String WAIT = "$4\r\nwait\r\n";
  private static final String PROBE = "$5\r\nPROBE\r\n";
  private static final String EMPTY = "$0\r\n\r\n";

  private static void assertBytes(PeerOperation operation, String bytes) throws ProtocolException {
    assertThat(operation.encode().raw().toString(ISO_8859_1)).isEqualTo(bytes);
    Request received = requireNonNull(RequestParser.inPlace(RequestLimits.of(1 << 20))
        .next(Unpooled.wrappedBuffer(bytes.getBytes(ISO_8859_1))));
    assertThat(PeerOperation.decode(received)).isEqualTo(operation);
  }

  @Test
  void blockingCommandsKeepTheirBytes() throws ProtocolException {
    var park = new PeerOperation.Park(TICKET, COMMAND, false);
    assertBytes(park, "*4\r\n" + WAIT + "$4\r\nPARK\r\n" + TICKET_BYTES + COMMAND_BYTES);
    assertBytes(new PeerOperation.Resolve(park),
        "*4\r\n" + WAIT + "$7\r\nRESOLVE\r\n" + TICKET_BYTES + COMMAND_BYTES);
    assertBytes(new PeerOperation.Unpark(TICKET, false),
        "*4\r\n" + WAIT + "$6\r\nUNPARK\r\n" + TICKET_BYTES + EMPTY);
  }

  @Test
  void probesKeepTheirBytes() throws ProtocolException {
    var park = new PeerOperation.Park(TICKET, COMMAND, true);
    assertBytes(park, "*5\r\n" + WAIT + "$4\r\nPARK\r\n" + TICKET_BYTES + COMMAND_BYTES + PROBE);
    assertBytes(new PeerOperation.Resolve(park),
        "*5\r\n" + WAIT + "$7\r\nRESOLVE\r\n" + TICKET_BYTES + COMMAND_BYTES + PROBE);
    assertBytes(new PeerOperation.Unpark(TICKET, true),
        "*5\r\n" + WAIT + "$6\r\nUNPARK\r\n" + TICKET_BYTES + EMPTY + PROBE);
  }

  @Test
  void longRepliesKeepTheirBytes() throws ProtocolException {
    String number = "$8\r\n\377\2\3\4\5\6\7\10\r\n";
    assertBytes(new PeerOperation.NextPiece(0xff02030405060708L),
        "*4\r\n" + WAIT + "$5\r\nPIECE\r\n" + number + EMPTY);
    assertBytes(new PeerOperation.DiscardReply(0xff02030405060708L),
        "*4\r\n" + WAIT + "$6\r\nGIVEUP\r\n" + number + EMPTY);
  }

  @Test
  void leasesAndFeedsKeepTheirBytes() throws ProtocolException {
    assertBytes(new PeerOperation.ExtendLease(), "*4\r\n" + WAIT + "$4\r\nBACK\r\n" + EMPTY + EMPTY);
    assertBytes(new PeerOperation.OpenFeed("CHANGES", 42),
        "*4\r\n" + WAIT + "$7\r\nCHANGES\r\n$4\r\nOPEN\r\n$2\r\n42\r\n");
    assertBytes(new PeerOperation.PollFeed("COMMANDS", 42),
        "*4\r\n" + WAIT + "$8\r\nCOMMANDS\r\n$4\r\nPOLL\r\n$2\r\n42\r\n");
  }

  @Test
  void clientCommandsAndMalformedOperationsAreNotDecoded() {
    assertThat(PeerOperation.decode(Request.of("WAIT", "1", "0"))).isNull();
    assertThat(PeerOperation.decode(Request.of("WAIT", "UNPARK", "ticket"))).isNull();
    assertThat(PeerOperation.decode(Request.of("SADD", "BACK", "a", "b"))).isNull();
    assertThat(PeerOperation.decode(Request.of("WAIT", "PIECE", "short", ""))).isNull();
    assertThat(PeerOperation.decode(Request.of("WAIT", "CHANGES", "POLL", "x"))).isNull();
    assertThat(PeerOperation.decode(Request.of("WAIT", "CHANGES", "CLOSE", "1"))).isNull();
  }
}
