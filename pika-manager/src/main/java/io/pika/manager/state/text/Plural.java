package io.pika.manager.state.text;

/** A count with its noun: "1 slot", "2 slots". */
public final class Plural {
  private Plural() {}

  /** The noun must form its plural with "s". */
  public static String of(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
