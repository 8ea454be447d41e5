/** The HTTP API and the console's commands. Both act as RESP clients of the ordinary dispatcher, and return its replies as JSON. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.http;
