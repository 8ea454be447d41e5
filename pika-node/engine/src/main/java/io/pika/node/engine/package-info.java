/** Runs commands on the slots of this node. {@link io.pika.node.engine.Engine} is the entry point. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine;
