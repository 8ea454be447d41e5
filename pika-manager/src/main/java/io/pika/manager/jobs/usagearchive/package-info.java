/** Moves old usage to the object store, and reads it from there. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.jobs.usagearchive;
