/** One table in the object store: uploading, folding and deleting it. Nothing here has a timer or starts a thread. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.table;
