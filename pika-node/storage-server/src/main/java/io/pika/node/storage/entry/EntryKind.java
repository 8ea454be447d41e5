package io.pika.node.storage.entry;

/** What a layer says about a key. */
public enum EntryKind {
  PUT, DELETE,
  /** Older layers decide. As an entry, it marks the exclusive end of a deleted range. */
  NONE
}
