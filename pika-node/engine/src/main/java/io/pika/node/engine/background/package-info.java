/** Background work on the slots that this node leads: active expiry and the search for big keys. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine.background;
