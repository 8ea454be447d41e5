package io.pika.node.server.local;

import io.netty.buffer.ByteBufUtil;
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
import io.pika.proxy.peer.PeerOperation;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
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
        return PeerOperation.decode(request) instanceof PeerOperation.Blocking blocking
            ? find(blocking)
            : null;
      }
      return command == Command.WATCH ? new Watch(request) : handlers.findAlone(request);
    } catch (IllegalArgumentException | IndexOutOfBoundsException
        | BufferUnderflowException broken) {
      return null;
    }
  }

  /** Null if the operation holds no blocking command. */
  public @Nullable SlotJob find(PeerOperation.Blocking operation) {
    try {
      return switch (operation) {
        case PeerOperation.Park park -> block(park);
        case PeerOperation.Unpark unpark -> new Unblock(unpark.ticket());
        case PeerOperation.Resolve resolve -> resolve(block(resolve.park()));
      };
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException malformed) {
      return null;
    }
  }

  /** Parses the operation's blocking command. */
  public Block block(PeerOperation.Park park) {
    Request request = Transaction.parse(park.command().array());
    BlockingCommand.Parser parser = handlers.findWaiting(request);
    if (parser == null) {
      throw new IllegalArgumentException(request + " does not wait");
    }
    return new Block(park.ticket(), request,
        park.probe() ? (args, keys) -> new ReadinessProbe(parser.parse(args, keys)) : parser);
  }

  private static KeyHandler resolve(Block block) {
    Request request = block.request();
    return (args, keys) -> {
      BlockingCommand command = block.parser().parse(new Args(request, 1), keys);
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
