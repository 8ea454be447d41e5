/** What was: figures over time and what has happened, kept in the manager's directory; and what is wrong now. */
@NullMarked
package io.pika.manager.monitoring.history;

import org.jspecify.annotations.NullMarked;
