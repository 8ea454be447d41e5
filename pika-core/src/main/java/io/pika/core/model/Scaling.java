package io.pika.core.model;

/**
 * The bounds of a serverless table's size, and the size that the manager works towards. Equal bounds fix the size.
 *
 * @param desired within the bounds; the minimum while the table is suspended
 * @param reason why the desired size last changed; may be empty
 */
public record Scaling(ComputeSize min, ComputeSize max, ComputeSize desired, String reason) {
  public static final Scaling DEFAULT = new Scaling(ComputeSize.DEFAULT, ComputeSize.DEFAULT,
      ComputeSize.DEFAULT, "");

  /** Clamps the size to the bounds. */
  public Scaling resized(ComputeSize size, String why) {
    return new Scaling(min, max, size.clamp(min, max), why);
  }
}
