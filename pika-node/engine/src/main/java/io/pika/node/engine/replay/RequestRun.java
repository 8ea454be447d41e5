package io.pika.node.engine.replay;

import io.pika.proxy.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** One attempt of a tagged command in one batch, under the slot's lock. What it does is undone with the batch. */
public sealed interface RequestRun permits TaggedRun, FrameCommandRun {
  /** Whether the command must not run, because another attempt takes its place. */
  boolean isFenced();

  /** The reply of an earlier attempt, or null if the command has to run. Only a replay reads the store, and may miss the cache. */
  @Nullable
  Reply recall();

  /** Called last in the running command. If that has effects, its record gets the reply. */
  void store(Reply reply);

  /** The command has ended. */
  void finish(Reply reply);
}
