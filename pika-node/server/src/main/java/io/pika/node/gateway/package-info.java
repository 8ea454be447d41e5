/** What a node that takes clients does for serverless tables, apart from routing. */
@org.jspecify.annotations.NullMarked
package io.pika.node.gateway;
