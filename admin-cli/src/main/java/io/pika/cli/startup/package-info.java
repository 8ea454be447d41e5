/** What {@code ./pika up} does beyond starting processes: it validates changes and waits until serverless tables can be used. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.startup;
