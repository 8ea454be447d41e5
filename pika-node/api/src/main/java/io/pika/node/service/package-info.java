/** The gRPC endpoint of the WAL and storage roles, the channels that call it, and what compute nodes may ask of other nodes. */
@org.jspecify.annotations.NullMarked
package io.pika.node.service;
