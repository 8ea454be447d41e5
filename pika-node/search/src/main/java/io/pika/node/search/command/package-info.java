/** The search commands on the client's node, which asks the leaders and merges their results. */
@org.jspecify.annotations.NullMarked
package io.pika.node.search.command;
