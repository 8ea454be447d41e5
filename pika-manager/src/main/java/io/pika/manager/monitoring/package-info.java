/** What the manager reports about the cluster: its health now, and its charts, events and alerts over time. */
@NullMarked
package io.pika.manager.monitoring;

import org.jspecify.annotations.NullMarked;
