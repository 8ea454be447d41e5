package io.pika.node.server.local;

import io.pika.node.engine.task.BlockingCommand;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Waits like a blocking command, but takes nothing: it answers OK as soon as that command would be served. */
record ReadinessProbe(BlockingCommand command) implements BlockingCommand {
  @Override
  public List<byte[]> keys() {
    return command.keys();
  }

  @Override
  public byte type() {
    return command.type();
  }

  @Override
  public @Nullable Reply attempt(KeySpace keySpace, List<byte[]> among) {
    return isReady(keySpace) ? Reply.OK : null;
  }

  @Override
  public boolean isReady(KeySpace keySpace) {
    return command.isReady(keySpace);
  }

  @Override
  public @Nullable Reply gone() {
    return command.gone();
  }

  @Override
  public long readyAtMs(KeySpace keySpace) {
    return command.readyAtMs(keySpace);
  }

  @Override
  public Reply nothing() {
    return command.nothing();
  }

  @Override
  public Request exact(Request asked) {
    return command.exact(asked);
  }
}
