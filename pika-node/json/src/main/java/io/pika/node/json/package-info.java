/** The JSON data type and its commands. */
@org.jspecify.annotations.NullMarked
package io.pika.node.json;
