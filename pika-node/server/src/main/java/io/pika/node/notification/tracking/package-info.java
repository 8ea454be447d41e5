/** CLIENT TRACKING: which client caches which keys, and when to invalidate them. */
@org.jspecify.annotations.NullMarked
package io.pika.node.notification.tracking;
