/** Sets, stored in the order of their members' hashes. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.set;
