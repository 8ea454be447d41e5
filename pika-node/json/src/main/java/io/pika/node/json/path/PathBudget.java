package io.pika.node.json.path;

import io.pika.proxy.protocol.RefusalException;
import java.util.function.IntConsumer;
import tools.jackson.databind.JsonNode;

/** Bounds the path evaluation of one command. A step is about one visited value. */
public final class PathBudget {
  private static final long MAX_STEPS = 20_000_000;
  private static final int STEPS_PER_REPORT = 1024;
  private static final int STEPS_PER_MICROSECOND = 16;

  private final IntConsumer work;
  private long spent;
  private long reported;

  /** The consumer is told of about each microsecond, and may throw. */
  public PathBudget(IntConsumer work) {
    this.work = work;
  }

  public void spend(long steps) {
    spent += steps;
    if (spent > MAX_STEPS) {
      throw new RefusalException("ERR the JSON path needs more than " + MAX_STEPS + " steps");
    }
    if (spent - reported >= STEPS_PER_REPORT) {
      work.accept((int) (spent - reported) / STEPS_PER_MICROSECOND);
      reported = spent;
    }
  }

  /** Pays for a pass over a value, such as a comparison. Returns the number of values in it. */
  public int spendOn(JsonNode value) {
    spend(value.isString() ? 1 + value.stringValue().length() / 64 : 1);
    for (String name : value.propertyNames()) {
      spend(name.length() / 64);
    }
    int count = 1;
    for (JsonNode child : value) {
      count += spendOn(child);
    }
    return count;
  }
}
