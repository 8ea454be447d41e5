package io.pika.node.engine.task;

import io.pika.core.bytes.Bytes;

/** Ends the waiting of a {@link Block}: it is answered that there was nothing. If it is gone already, nothing happens. */
public record Unblock(Bytes ticket) implements SlotJob {}
