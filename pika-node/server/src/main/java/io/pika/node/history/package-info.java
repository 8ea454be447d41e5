/** A gateway's side of reads in the past and of the change feed. */
@NullMarked
package io.pika.node.history;

import org.jspecify.annotations.NullMarked;
