/** Application workloads, run in alternating turns on several servers with default settings. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.bench.apps;
