/** The cases of {@code ./pika bench search}: JSON, text and vectors in a tenant's woken, encrypted databases. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.bench.search;
