package io.pika.testkit;

/** How many seeds or programs a randomized unit test runs. {@code ./pika test} sets {@code pika.scale} below 1. */
public final class Scale {
  private static final double FACTOR = Double.parseDouble(System.getProperty("pika.scale", "1"));

  private Scale() {}

  /** The value of the system property if it is set, and otherwise the scaled count, which is at least 1. */
  public static int count(String property, int unscaled) {
    return Integer.getInteger(property, Math.max(1, (int) Math.ceil(unscaled * FACTOR)));
  }
}
