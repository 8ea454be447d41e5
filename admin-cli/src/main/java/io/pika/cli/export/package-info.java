/** Downloads a table as an RDB file. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.export;
