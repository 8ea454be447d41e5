/** The files of a WAL member: record segments, snapshots, identity and crash repair. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal.disk;
