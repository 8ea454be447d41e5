/** How a compute node loads its table from a storage server. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.client;
