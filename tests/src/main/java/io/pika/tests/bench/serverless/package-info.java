/** The load cases of {@code ./pika bench serverless}, and what they cost the processes of a cluster. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.bench.serverless;
