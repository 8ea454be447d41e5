/** Channels and authentication for gRPC calls between the processes of a cluster. */
@org.jspecify.annotations.NullMarked
package io.pika.core.grpc;
