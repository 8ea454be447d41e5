/** Queues and thread pools that WAL and storage servers share between tenants. */
@NullMarked
package io.pika.node.fairness;

import org.jspecify.annotations.NullMarked;
