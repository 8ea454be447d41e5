/** Starts the compute processes that fill the pool. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.control.provision;
