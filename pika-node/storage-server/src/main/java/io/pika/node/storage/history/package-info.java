/**
 * Archived manifests, branches, descriptors and garbage collection. All state is in the object store, so any process may run any of this
 * for any prefix, concurrently. docs/internals/storage-server.md explains why that is safe.
 */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.history;
