package io.pika.manager.monitoring.history;

/** Whose figures: the cluster's, a node's or a table's. */
public record Subject(Kind kind, int id) {
  public static final Subject CLUSTER = new Subject(Kind.CLUSTER, 0);

  /** The number stands on the disk. */
  public enum Kind {
    CLUSTER(0), NODE(1), TABLE(2);

    private final long number;

    Kind(long number) {
      this.number = number;
    }
  }

  public static Subject node(int id) {
    return new Subject(Kind.NODE, id);
  }

  public static Subject table(int id) {
    return new Subject(Kind.TABLE, id);
  }

  /** As it is written: | kind u32 | id u32 |. */
  long code() {
    return kind.number << 32 | id & 0xFFFFFFFFL;
  }
}
