/** The compute role: loads one serverless table, serves it, and commits its writes to the WAL service. */
@org.jspecify.annotations.NullMarked
package io.pika.node.compute;
