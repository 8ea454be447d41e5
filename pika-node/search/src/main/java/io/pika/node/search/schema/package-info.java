/** Index definitions, text analysis and the encoding of rows. */
@org.jspecify.annotations.NullMarked
package io.pika.node.search.schema;
