/** The data sets, cases and servers of {@code ./pika bench beyond}, which measures tables that are larger than the caches. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.bench.beyond;
