/** Formatting that the messages of several packages share. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state.text;
