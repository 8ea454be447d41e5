/** Rate limits and retry delays. Callers supply time and randomness. */
@org.jspecify.annotations.NullMarked
package io.pika.core.rate;
