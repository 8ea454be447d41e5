/** The units of work that the engine runs. Command handlers implement these types. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine.task;
