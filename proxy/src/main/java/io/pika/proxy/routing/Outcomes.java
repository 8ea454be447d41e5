package io.pika.proxy.routing;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** What a peer's outcome means for the client. */
final class Outcomes {
  private static final byte[] SWITCHED = ("-" + RouteErrors.SWITCHED.text() + "\r\n")
      .getBytes(StandardCharsets.UTF_8);

  private Outcomes() {}

  static boolean reads(Request request) {
    Command command = request.command();
    return command != null
        && (command.access() == Access.READ || command == Command.WATCH || command == Command.SYNC);
  }

  /**
   * The reply to give, where it cannot be long; null: the request was not executed, or only reads, and is to be tried again.
   */
  static @Nullable Reply lastWord(PeerOutcome outcome, boolean reads, RouterStats stats) {
    Reply reply = switch (outcome) {
      case PeerOutcome.Answered(var bytes) -> Reply.raw(bytes);
      case PeerOutcome.Continues(long _, var bytes) -> {
        bytes.release();
        yield ReplyReader.NONSENSE;
      }
      case PeerOutcome.Refused(PeerStatus status, _) -> ofRefusal(status, reads);
      case PeerOutcome.NotSent(var cause) -> switch (cause) {
        case UNREACHABLE -> null;
        case OVERLOADED -> RouteErrors.OVERLOADED;
        case DEADLINE -> RouteErrors.NOT_SERVED;
      };
      case PeerOutcome.Unknown(var cause) -> switch (cause) {
        case CONNECTION_LOST -> reads ? null : RouteErrors.WRITE_LOST;
        case DEADLINE -> reads ? RouteErrors.READ_LATE : RouteErrors.WRITE_LATE;
      };
    };
    if (reply == RouteErrors.WRITE_LOST || reply == RouteErrors.WRITE_LATE
        || reply == RouteErrors.WRITE_FAILED) {
      stats.unknownOutcome().increment();
    } else if (reply == RouteErrors.NOT_SERVED) {
      stats.notServed().increment();
    } else if (reply == RouteErrors.OVERLOADED) {
      stats.overflowed().increment();
    }
    return reply;
  }

  /** The same for a request that is replayed if it has an id. */
  static @Nullable Reply lastWord(PeerOutcome outcome, @Nullable RequestId id, boolean reads,
      RouterStats stats) {
    if (id != null && id.tag().isLookup() && outcome instanceof PeerOutcome.Answered(var bytes)
        && ByteBufUtil.equals(bytes, Unpooled.wrappedBuffer(SWITCHED))) {
      bytes.release();
      return RouteErrors.SWITCHED;
    }
    return id != null && id.attempted(outcome) ? null : lastWord(outcome, reads, stats);
  }

  /** Whether the request may have been executed, and its reply was lost before its deadline. */
  static boolean isLost(PeerOutcome outcome) {
    return (outcome instanceof PeerOutcome.Unknown(var cause)
        && cause == PeerOutcome.Unknown.Cause.CONNECTION_LOST)
        || (outcome instanceof PeerOutcome.Refused refused && refused.status() == PeerStatus.UNCONFIRMED);
  }

  private static @Nullable Reply ofRefusal(PeerStatus status, boolean reads) {
    return switch (status) {
      case WRONG_EPOCH, NOT_LEADER, UNKNOWN_TABLE -> null;
      case OVERLOADED -> RouteErrors.OVERLOADED;
      case UNCONFIRMED -> reads ? null : RouteErrors.WRITE_LOST;
      case TROUBLE -> reads ? RouteErrors.READ_FAILED : RouteErrors.WRITE_FAILED;
      case OK, CONTINUES -> throw new IllegalStateException(status + " is no refusal");
    };
  }
}
