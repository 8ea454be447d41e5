/** The interface of storage servers, which keep serverless tables in the object store. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage;
