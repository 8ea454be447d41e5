/** Decides whether a watched key has changed. */
@NullMarked
package io.pika.node.store.watch;

import org.jspecify.annotations.NullMarked;
