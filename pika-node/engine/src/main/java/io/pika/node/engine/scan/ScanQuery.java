package io.pika.node.engine.scan;

import io.pika.node.store.api.KeyFilter;

/**
 * What SCAN asks for.
 *
 * @param cursor where to go on, 0 at first
 * @param count how many keys to look at, about
 * @param filter of those keys
 */
public record ScanQuery(long cursor, long count, KeyFilter filter) {}
