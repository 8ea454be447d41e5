/** Routes of tenants: limits, usage and encryption keys. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.tenant;
