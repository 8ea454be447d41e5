/** Immutable objects in a directory or an S3 bucket. */
@org.jspecify.annotations.NullMarked
package io.pika.node.objectstore;
