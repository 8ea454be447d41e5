/** Operations on keys of any type: expiry, copy, DUMP, RESTORE and SORT. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.generic;
