/** A node's access to tenant keys, and the encryption of WAL appends and blocks (docs/internals/api.md). */
@org.jspecify.annotations.NullMarked
package io.pika.node.encryption;
