/** Creates tables from data in the object store, as branches or by recovery, and keeps the descriptors that recovery needs. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.jobs.branch;
