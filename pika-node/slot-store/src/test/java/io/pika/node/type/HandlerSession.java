package io.pika.node.type;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.InlineCommand;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.wire.RespValue;
import io.pika.testkit.wire.Transcript;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Runs the handlers of a module below the engine on one slot in memory, and replies as to a RESP2 client. */
public final class HandlerSession implements Transcript.Session {
  private final Map<Command, BiFunction<Args, KeySpace, Reply>> handlers = new EnumMap<>(Command.class);
  private final KeySpace keys = new InMemoryKeySpace(0);

  public void bind(Command command, BiFunction<Args, KeySpace, Reply> handler) {
    handlers.put(command, handler);
  }

  @Override
  public RespValue call(String command) throws IOException {
    try {
      return run(Request.of(InlineCommand.split(command.getBytes(UTF_8)).toArray(byte[][]::new)));
    } catch (ProtocolException e) {
      throw new IOException("not an inline command: " + command, e);
    }
  }

  private RespValue run(Request request) {
    try {
      return resp2(requireNonNull(handlers.get(request.command())).apply(new Args(request, 1), keys));
    } catch (RefusalException refusal) {
      return resp2(refusal.reply());
    } finally {
      request.release();
    }
  }

  private static RespValue resp2(Reply reply) {
    return switch (reply) {
      case Reply.Simple(String text) -> new RespValue.Simple(text);
      case Reply.Err error -> new RespValue.Err(error.text());
      case Reply.Int(long value) -> new RespValue.Int(value);
      case Reply.Bool(boolean value) -> new RespValue.Int(value ? 1 : 0);
      case Reply.Bulk(byte[] bytes) -> new RespValue.Bulk(bytes);
      case Reply.Nil() -> new RespValue.Null();
      case Reply.Array(List<Reply> items) ->
        new RespValue.Aggregate('*', items.stream().map(HandlerSession::resp2).toList());
      case Reply.ByProtocol both -> resp2(both.resp2());
      default -> throw new UnsupportedOperationException("add a case for " + reply);
    };
  }
}
