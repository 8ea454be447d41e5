/** The gRPC endpoint on service-port, shared by the WAL and storage roles, and the channels that call it. */
@org.jspecify.annotations.NullMarked
package io.pika.node.service;
