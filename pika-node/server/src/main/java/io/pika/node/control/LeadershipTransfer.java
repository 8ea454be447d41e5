package io.pika.node.control;

import io.pika.core.rpc.HandOverAnswer;
import io.pika.core.rpc.HandOverOrder;

/** Lets go of slots that are led here, so that another replica can lead them: one order after the other. */
public interface LeadershipTransfer {
  /**
   * Blocks while slots are held, not much longer than the order's patience. What it says to have let go of is bound by a promise, as
   * in an election; the same order gives the same answer again.
   */
  HandOverAnswer run(HandOverOrder order) throws InterruptedException;
}
