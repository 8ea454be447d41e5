/** The manager's own objects in the object store, which it reaches through storage servers. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.jobs.objects;
