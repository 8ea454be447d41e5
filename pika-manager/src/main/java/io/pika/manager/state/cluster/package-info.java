/** The stored records of the cluster and its nodes: counters, eras and the rollout. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state.cluster;
