/** Feeds the autoscaler with load samples and submits its decisions. */
@NullMarked
package io.pika.manager.jobs.scaling;

import org.jspecify.annotations.NullMarked;
