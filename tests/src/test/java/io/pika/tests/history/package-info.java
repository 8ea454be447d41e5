/** Reads in the past and the change feed, on real clusters. */
@NullMarked
package io.pika.tests.history;

import org.jspecify.annotations.NullMarked;
