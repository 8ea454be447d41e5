/** The table of integration suites, and the choice among them that {@code ./pika test --changed} makes. */
@NullMarked
package io.pika.testkit.suites;

import org.jspecify.annotations.NullMarked;
