/** A node's part in backups: moves slots and log records between tables and the object store, and keeps the catalog there. */
@org.jspecify.annotations.NullMarked
package io.pika.node.backup;
