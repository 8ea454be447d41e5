/** Holds back or reverts the side effects of a command that may be rolled back. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.undo;
