/** Deletes keys of a table at its storage quota, by the policies of Redis's {@code maxmemory-policy}. */
@NullMarked
package io.pika.node.engine.eviction;

import org.jspecify.annotations.NullMarked;
