/** The encodings of objects, and the buffers that hold them. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.format;
