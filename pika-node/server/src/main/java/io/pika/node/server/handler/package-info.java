/** Commands that act on the session or the node instead of on keys, such as AUTH, CLIENT and INFO. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.handler;
