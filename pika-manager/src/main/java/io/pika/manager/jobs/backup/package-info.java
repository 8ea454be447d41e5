/** Coordinates backups, archives and restores. Nodes move the data and keep the catalog; see docs/internals/manager.md. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.jobs.backup;
