package io.pika.node.control.reshard;

import io.pika.core.rpc.ReshardProto.ReshardAnswer;
import io.pika.core.rpc.ReshardProto.ReshardOrder;

/** Starts or polls the copy of a reshard. Called on virtual threads, and may block briefly. */
public interface ReshardCommands {
  ReshardAnswer poll(ReshardOrder order) throws InterruptedException;
}
