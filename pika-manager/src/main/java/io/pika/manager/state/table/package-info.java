/** The stored record of a table, with its replication, lineage and attachments. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state.table;
