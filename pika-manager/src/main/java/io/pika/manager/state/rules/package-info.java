/** Turns a request into changes or a refusal. {@code Decider} passes each request to the rules of its subject. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state.rules;
