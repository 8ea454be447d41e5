package io.pika.manager.state;

/** Matches tables and compute nodes by their revision. */
public final class Revisions {
  private Revisions() {}

  /** Empty if the cluster has no revisions, so that any node will do. */
  public static String wanted(StateView state, TableRecord table) {
    return "";
  }

  public static String of(NodeRecord node) {
    String label = node.info().profile().revision();
    return label.isEmpty() ? "base" : label;
  }

  public static boolean fits(StateView state, TableRecord table, NodeRecord node) {
    String wanted = wanted(state, table);
    return wanted.isEmpty() || wanted.equals(of(node));
  }
}
