/** Routes of backups, restores and recovery from the object store. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.backup;
