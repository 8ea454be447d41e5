/** Runs pipelined string commands from request bytes to reply bytes, without an object per command. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine.fastpath;
