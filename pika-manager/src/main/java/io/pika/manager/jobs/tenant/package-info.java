/** Background work for tenants. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.jobs.tenant;
