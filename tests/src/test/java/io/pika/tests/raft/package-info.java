/** Raft tables on real processes. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.raft;
