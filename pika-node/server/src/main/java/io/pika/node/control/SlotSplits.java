package io.pika.node.control;

import io.pika.core.rpc.TwinsAnswer;
import io.pika.core.rpc.TwinsOrder;

/** Makes the slots that a table is to get next out of what this node has: see {@link TwinsOrder}. */
public interface SlotSplits {
  /** Blocks no longer than the order's patience. The same order goes on with what there is. */
  TwinsAnswer run(TwinsOrder order) throws InterruptedException;
}
