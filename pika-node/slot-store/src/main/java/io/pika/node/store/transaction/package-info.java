/** What the store knows of cross-slot transactions. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.transaction;
