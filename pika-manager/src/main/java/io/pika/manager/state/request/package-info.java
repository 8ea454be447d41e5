/** Requests to change the state, and the decisions that answer them. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state.request;
