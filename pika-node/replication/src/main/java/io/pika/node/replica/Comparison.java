package io.pika.node.replica;

import io.pika.node.copy.Contents;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.store.SlotImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a follower has of a slot, to be compared with what its leader had at the same record. The thread that ships the log takes the
 * leader's image and asks; whoever wants to know waits for both.
 */
final class Comparison {
  private final Slot slot;
  private final Function<Slot, @Nullable SlotImage> images;
  private final CompletableFuture<@Nullable SlotImage> ours = new CompletableFuture<>();
  private final CompletableFuture<@Nullable Contents> theirs = new CompletableFuture<>();
  private long index = -1;
  private boolean asked;

  /** @param images takes one without waiting; null: that is not possible now */
  Comparison(Slot slot, Function<Slot, @Nullable SlotImage> images) {
    this.slot = slot;
    this.images = images;
  }

  Slot slot() {
    return slot;
  }

  /** Of the newest record in the leader's image. */
  long index() {
    return index;
  }

  boolean isAsked() { return asked; }

  void asked() {
    asked = true;
  }

  /** Takes the leader's image. False: there is nothing to be compared. */
  boolean begin() {
    try {
      SlotImage image = images.apply(slot);
      if (image == null) {
        isNotPossible();
        return false;
      }
      index = image.summary().newest().index();
      if (!ours.complete(image)) {
        image.close();
        return false;
      }
      return true;
    } catch (RuntimeException gone) {
      isNotPossible();
      return false;
    }
  }

  void answered(@Nullable Contents contents) {
    theirs.complete(contents);
  }

  /** The follower does not follow the slot, or no more. */
  void isNotPossible() {
    ours.complete(null);
    theirs.complete(null);
  }

  /** To be closed by whoever gets it; null: there will be none. */
  CompletableFuture<@Nullable SlotImage> ours() {
    return ours;
  }

  /** Null: the follower does not say. */
  CompletableFuture<@Nullable Contents> theirs() {
    return theirs;
  }
}
