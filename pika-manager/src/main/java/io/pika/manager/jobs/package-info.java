/** Work that calls nodes or the object store, and so runs outside the controller's loop: the tasks of jobs, and periodic work. */
@NullMarked
package io.pika.manager.jobs;

import org.jspecify.annotations.NullMarked;
