/** Finds out which keys of a running server change, without replication: MONITOR, keyspace notifications or PKCHANGES. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.feed;
