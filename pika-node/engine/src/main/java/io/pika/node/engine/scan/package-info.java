/** Commands over a whole table, run slot by slot and page by page. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine.scan;
