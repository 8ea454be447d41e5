/** Routes of tables: creation, settings, users, ranges, raft groups and replica verification. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.table;
