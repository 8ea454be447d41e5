/** How a compute node reads its table from the storage servers. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.client;
