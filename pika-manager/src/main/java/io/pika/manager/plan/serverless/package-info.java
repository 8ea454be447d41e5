/** Pure planners for compute nodes, WAL groups and storage servers. They iterate over nodes, not over all tables. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.plan.serverless;
