/** Charges the memory of requests, replies and results to tenants, and holds back those that have the most. */
@org.jspecify.annotations.NullMarked
package io.pika.core.memory;
