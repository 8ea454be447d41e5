package io.pika.node.control;

/** Why the manager has a process end. */
public enum Ending {
  /** It is to be started again, by whoever looks after it. */
  RESTARTED,
  /** The node was removed from the cluster. */
  REMOVED
}
