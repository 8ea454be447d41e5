package io.pika.node.type.stream;

/**
 * Which entries XAUTOCLAIM takes over.
 *
 * @param from inclusive
 * @param count of entries to answer with, at most
 * @param justId the caller wants no fields: not a delivery
 */
public record AutoClaim(StreamId from, long minIdleMs, long count, boolean justId) {}
