/** Counts usage and enforces rate and storage quotas on the node that holds the client connection. */
@org.jspecify.annotations.NullMarked
package io.pika.node.quota;
