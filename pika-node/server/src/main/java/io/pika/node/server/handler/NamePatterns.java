package io.pika.node.server.handler;

import io.pika.proxy.protocol.Glob;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/** The patterns of one request over names of settings, commands or libraries. They share a bound on their work. */
final class NamePatterns {
  private static final int MAX_STEPS = 1 << 20;

  private final IntConsumer budget = Glob.budget(MAX_STEPS);

  Predicate<byte[]> matcher(byte[] pattern) {
    Glob glob = new Glob(pattern);
    return name -> glob.matches(name, budget);
  }
}
