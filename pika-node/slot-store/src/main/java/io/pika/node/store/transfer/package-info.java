/** Applies replicated records, and loads, splits and erases whole slots. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.transfer;
