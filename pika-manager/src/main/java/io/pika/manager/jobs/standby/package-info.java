/** A standby region: the primary's checkpoints, and the standby's copies of its tables. See docs/standby.md. */
@NullMarked
package io.pika.manager.jobs.standby;

import org.jspecify.annotations.NullMarked;
