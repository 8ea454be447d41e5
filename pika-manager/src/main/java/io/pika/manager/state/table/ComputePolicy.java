package io.pika.manager.state.table;

/**
 * A compute class, and the manager's reason to use a dedicated node in spite of it.
 *
 * @param sinceMs when the promotion began; 0 without one
 */
public record ComputePolicy(ComputeClass setting, Promotion promotion, long sinceMs) {
  /** Also of everything that was created below feature level 3. */
  public static final ComputePolicy DEDICATED = of(ComputeClass.DEDICATED);

  public enum Promotion {
    NONE,
    /** It is busy, or has sent a request that is too large for a shared node. It stays shared while no dedicated node can be had. */
    LOAD,
    /** It may have crashed a shared node, and must not run on another. */
    CRASH
  }

  public static ComputePolicy of(ComputeClass setting) {
    return new ComputePolicy(setting, Promotion.NONE, 0);
  }

  public ComputePolicy with(Promotion changed, long nowMs) {
    return new ComputePolicy(setting, changed, changed == Promotion.NONE ? 0 : nowMs);
  }
}
