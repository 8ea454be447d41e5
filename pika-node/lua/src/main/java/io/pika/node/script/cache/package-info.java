/** The sources and compiled forms of the scripts that a node knows. */
@org.jspecify.annotations.NullMarked
package io.pika.node.script.cache;
