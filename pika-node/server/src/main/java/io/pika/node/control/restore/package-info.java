/** A node's part in restoring the manager's metadata. */
@org.jspecify.annotations.NullMarked
package io.pika.node.control.restore;
