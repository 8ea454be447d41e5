package io.pika.node.storage.image;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.SlotKey;
import org.jspecify.annotations.Nullable;

/** One input of a merge, in the direction of its scan. It starts with {@link #skipTo}. Buffers are valid until it moves. One thread. */
interface EntrySource extends AutoCloseable {
  /** Moves to the first entry at or ahead of a key, but never back. */
  void skipTo(SlotKey target) throws StorageException;

  void next() throws StorageException;

  /** The current entry's key; null at the end. */
  @Nullable
  SlotKey key();

  /** Whether the gap that leads to the current entry is deleted. */
  boolean deletedBehind();

  boolean deletedAhead() throws StorageException;

  Entry entry() throws StorageException;

  @Override
  void close();
}
