package io.pika.node.coordinator.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.pika.node.engine.task.Transaction;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;

/**
 * Recognizes the forms of PKTX without parsing a peer's request.
 *
 * <pre>
 * PKTX message        a step of the commit protocol, for a participant
 * PKTX RUN request    a whole transaction, for a coordinator
 * PKTX TO table step  a step for another table than the sender's, for a relay
 * </pre>
 */
public final class TransactionFrames {
  private static final String NAME = Command.PKTX.redisName();
  private static final byte[] STEP = ascii("*2\r\n$4\r\n" + NAME + "\r\n");
  private static final byte[] RUN = ascii("*3\r\n$4\r\n" + NAME + "\r\n$3\r\nRUN\r\n");

  private static final byte[] ACROSS = ascii("*4\r\n$4\r\n" + NAME + "\r\n$2\r\nTO\r\n");

  private TransactionFrames() {}

  public static boolean isAcross(ByteBuf command) {
    return startsWith(command, ACROSS);
  }

  static Request across(int table, Request step) {
    return Request.of(ascii(NAME), ascii("TO"), ascii(Integer.toString(table)), step.arg(1));
  }

  public static boolean isStep(ByteBuf command) {
    return startsWith(command, STEP);
  }

  static boolean isRun(ByteBuf command) {
    return startsWith(command, RUN);
  }

  public static Request run(Request transaction) {
    return Request.of(ascii(NAME), ascii("RUN"), ByteBufUtil.getBytes(transaction.raw()));
  }

  /** The request inside PKTX RUN, on the heap. */
  static Request transactionOf(ByteBuf run) {
    return Transaction.parse(Transaction.parse(ByteBufUtil.getBytes(run)).arg(2));
  }

  private static boolean startsWith(ByteBuf command, byte[] prefix) {
    if (command.readableBytes() < prefix.length) {
      return false;
    }
    // From the end, where other commands differ.
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (command.getByte(command.readerIndex() + i) != prefix[i]) {
        return false;
      }
    }
    return true;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
