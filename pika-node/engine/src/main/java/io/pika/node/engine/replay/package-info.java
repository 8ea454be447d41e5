/** Exactly-once execution on compute nodes: stores replies with their effects, and answers replays. See docs/internals/protocols.md. */
@NullMarked
package io.pika.node.engine.replay;

import org.jspecify.annotations.NullMarked;
