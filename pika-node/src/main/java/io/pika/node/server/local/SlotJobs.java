package io.pika.node.server.local;

import io.netty.buffer.ByteBufUtil;
import io.pika.core.bytes.Bytes;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.BlockingCommand;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotJob;
import io.pika.node.engine.task.Transaction;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Unblock;
import io.pika.node.engine.task.Watch;
import io.pika.node.transaction.protocol.MessageCodec;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.Waits;
import java.nio.BufferUnderflowException;
import org.jspecify.annotations.Nullable;

/** What runs a request in its slot, whether a client here or another node brought it. Any thread. */
public final class SlotJobs {
  private final HandlerRegistry handlers;

  public SlotJobs(HandlerRegistry handlers) {
    this.handlers = handlers;
  }

  public HandlerRegistry handlers() {
    return handlers;
  }

  /** Null: it is no request that runs on keys. */
  public @Nullable SlotJob find(Request request) {
    Command command = request.command();
    try {
      if (command == Command.EXEC) {
        return Transaction.parse(request, this::handler);
      }
      if (command == Command.PKTX) {
        return new TransactionStep(MessageCodec.message(request));
      }
      if (command == Command.WAIT) {
        return wait(request);
      }
      return command == Command.WATCH ? new Watch(request) : handlers.findAlone(request);
    } catch (IllegalArgumentException | IndexOutOfBoundsException
        | BufferUnderflowException broken) {
      return null;
    }
  }

  /** As {@link Waits} wraps it. */
  private SlotJob wait(Request wrapped) {
    if (wrapped.argIs(1, Waits.UNPARK)) {
      return new Unblock(Bytes.of(wrapped.arg(2)));
    }
    Block park = park(wrapped);
    return wrapped.argIs(1, Waits.RESOLVE) ? resolve(park.request(), park.parser()) : park;
  }

  /** The blocking command inside a PARK or RESOLVE request. */
  public Block park(Request wrapped) {
    Request request = Transaction.parse(wrapped.arg(3));
    BlockingCommand.Parser parser = handlers.findWaiting(request);
    if (parser == null) {
      throw new IllegalArgumentException(request + " does not wait");
    }
    boolean probes = wrapped.size() > 4 && wrapped.argIs(4, Waits.PROBE);
    return new Block(Bytes.of(wrapped.arg(2)), request,
        probes ? (args, keys) -> new ReadinessProbe(parser.parse(args, keys)) : parser);
  }

  private static KeyHandler resolve(Request request, BlockingCommand.Parser parser) {
    return (args, keys) -> {
      BlockingCommand command = parser.parse(new Args(request, 1), keys);
      return command instanceof ReadinessProbe && command.isReady(keys)
          ? Reply.OK
          : Reply.bulk(ByteBufUtil.getBytes(command.exact(request).raw()));
    };
  }

  /** The {@link SlotJob.Finder} for the commands of a transaction. */
  public KeyHandler handler(Request request) {
    KeyHandler handler = handlers.findNested(request);
    if (handler == null) {
      throw new IllegalArgumentException(request + " does not run on keys");
    }
    return handler;
  }
}
