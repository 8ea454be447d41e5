package io.pika.node.storage.image;

/** What a layer says about a key. */
enum EntryKind {
  PUT, DELETE,
  /** Older layers decide. As an entry, it marks the exclusive end of a deleted range. */
  NONE
}
