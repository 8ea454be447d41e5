/** Blocking commands whose keys are in several slots. */
@org.jspecify.annotations.NullMarked
package io.pika.proxy.blocking;
