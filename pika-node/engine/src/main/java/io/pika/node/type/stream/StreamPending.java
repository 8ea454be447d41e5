package io.pika.node.type.stream;

/**
 * A pending entry as clients see it.
 *
 * @param consumer the name of the consumer whose it is; empty if it is released
 * @param deliveredMs when last, Unix time in milliseconds
 * @param released XNACK has taken it from its consumer
 */
public record StreamPending(StreamId id, byte[] consumer, long deliveredMs, long deliveries,
    boolean released) {}
