/** Parses and writes JSON text within fixed bounds. */
@org.jspecify.annotations.NullMarked
package io.pika.node.json.text;
