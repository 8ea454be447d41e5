package io.pika.node.control;

import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.BackupOrder;

/** Starts or polls a backup operation. Called on virtual threads, and may block briefly. */
public interface BackupCommands {
  BackupCommands NO_OBJECT_STORE = _ -> BackupAnswer.newBuilder().setState(State.NO_OBJECT_STORE).build();

  BackupAnswer poll(BackupOrder order) throws InterruptedException;
}
