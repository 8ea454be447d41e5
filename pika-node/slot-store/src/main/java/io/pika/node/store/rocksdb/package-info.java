/** The RocksDB storage engine. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.rocksdb;
