/** Runs tasks under slot locks and delays their replies until the writes are committed. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine.executor;
