/** A leader's part of the search commands: it reads and changes the indexes of its slots. */
@org.jspecify.annotations.NullMarked
package io.pika.node.search.leader;
