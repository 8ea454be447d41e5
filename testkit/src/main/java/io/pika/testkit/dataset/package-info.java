/** Generated table contents that can be verified without keeping a copy. */
@org.jspecify.annotations.NullMarked
package io.pika.testkit.dataset;
