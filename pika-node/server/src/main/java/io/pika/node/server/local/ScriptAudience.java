package io.pika.node.server.local;

import io.pika.node.command.script.ScriptListeners;
import io.pika.node.notification.monitor.Monitors;
import io.pika.node.notification.pubsub.PubSub;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Connects scripts to pub/sub and MONITOR. Any thread. */
public final class ScriptAudience implements ScriptListeners {
  /** What Redis shows in place of a client's address. */
  private static final String SOURCE = "lua";

  private final PubSub pubSub;
  private final Supplier<Monitors> monitors;

  public ScriptAudience(PubSub pubSub, Supplier<Monitors> monitors) {
    this.pubSub = pubSub;
    this.monitors = monitors;
  }

  @Override
  public long subscribers(int table, Request publish) {
    return pubSub.receivers(table, publish);
  }

  @Override
  public boolean asksOtherNodes() {
    return pubSub.hasOtherNodes();
  }

  @Override
  public boolean isMonitored(int table) {
    return monitors.get().feed().source(table) != null;
  }

  @Override
  public void ran(int table, List<Request> calls) {
    calls.forEach(
        call -> monitors.get().report(table, SOURCE, call, Objects.requireNonNull(call.command()).spec()));
  }
}
