/** Keeps wrapped encryption keys in the object store, so that a recovery needs only the bucket and the master key. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.keys;
