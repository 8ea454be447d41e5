/** JSONPath and the legacy path dialect of Redis. */
@org.jspecify.annotations.NullMarked
package io.pika.node.json.path;
