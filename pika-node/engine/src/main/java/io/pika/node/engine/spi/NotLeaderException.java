package io.pika.node.engine.spi;

/** The slot is not led here at that epoch. */
public final class NotLeaderException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final Verdict verdict;

  public NotLeaderException(Verdict verdict) {
    super(verdict.name(), null, false, false);
    this.verdict = verdict;
  }

  public Verdict verdict() {
    return verdict;
  }
}
