package io.pika.node.engine.task;

import io.pika.node.transaction.protocol.Message;

/** One message of a cross-slot transaction. It has no order relative to other tasks, and must never wait behind one that waits for its lock. */
public record TransactionStep(Message message) implements SlotJob {}
