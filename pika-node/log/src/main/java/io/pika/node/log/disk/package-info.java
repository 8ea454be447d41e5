/** The file system interface under the log, and its operating system implementation. */
@org.jspecify.annotations.NullMarked
package io.pika.node.log.disk;
