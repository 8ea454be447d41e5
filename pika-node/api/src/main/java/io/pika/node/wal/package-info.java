/** The interface of the WAL service, which holds the committed log of serverless tables. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal;
