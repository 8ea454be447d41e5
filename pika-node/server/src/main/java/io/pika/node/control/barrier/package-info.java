/** Waits until this node has every change that the manager has answered. */
@org.jspecify.annotations.NullMarked
package io.pika.node.control.barrier;
