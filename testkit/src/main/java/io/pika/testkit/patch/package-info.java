/** Changes a few values of the product as a test's JVM loads it, so that the product needs no switch for tests. */
@NullMarked
package io.pika.testkit.patch;

import org.jspecify.annotations.NullMarked;
