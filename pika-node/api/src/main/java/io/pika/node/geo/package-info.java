/** Points on the earth, for the geo commands and for search. */
@org.jspecify.annotations.NullMarked
package io.pika.node.geo;
