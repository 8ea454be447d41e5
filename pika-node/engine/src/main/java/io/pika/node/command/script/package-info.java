/** EVAL and FCALL, and the commands that a script calls in its slot. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.script;
