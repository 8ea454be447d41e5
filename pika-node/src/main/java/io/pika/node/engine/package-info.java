/** Runs commands on the slots of this node. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine;
