/** What the control stream asks of a gateway for a reshard. */
@org.jspecify.annotations.NullMarked
package io.pika.node.control.reshard;
