package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.engine.ReadBudget;

/** The pages of one iterator that must not block: those in the cache, and those that a storage server in this process has ready. */
final class ReadyPages implements PageSource {
  /** A longer scan would hold its slot and its event loop for too long. */
  private static final int MAX_WINDOW_BYTES = 128 << 10;

  private final RemoteSlot slot;
  private final ReadBudget budget;
  private boolean wantsStrings;

  ReadyPages(RemoteSlot slot, ReadBudget budget) {
    this.slot = slot;
    this.budget = budget;
  }

  @Override
  public Page page(TableReads.Range rest) {
    Page page = slot.cached(rest);
    if (page == null) {
      return read(rest);
    }
    slot.storage.hits.increment();
    page.touch();
    return page;
  }

  @Override
  public Page pageWithValues(TableReads.Range rest) {
    wantsStrings = true;
    return read(rest);
  }

  @Override
  public byte[] longValue(byte[] key) {
    throw slot.storage.miss();
  }

  /** The two pages may be from before and after a flush. */
  @Override
  public RuntimeException keyVanished() {
    return slot.storage.miss();
  }

  private Page read(TableReads.Range rest) {
    if (!slot.storage.isLocal() || !budget.allowsRead()) {
      throw slot.storage.miss();
    }
    boolean forward = rest.direction() == TableReads.Direction.FORWARD;
    int window = Math.min(MAX_WINDOW_BYTES, slot.readAhead.windowBytes(forward ? rest.from() : rest.to()));
    try (RemoteSnapshot snapshot = slot.snapshot()) {
      Page page = snapshot.scanNow(rest, RemoteSnapshot.limits(rest, window, wantsStrings), budget);
      slot.readAhead.ended(forward ? page.to : page.from, window);
      return page;
    }
  }
}
