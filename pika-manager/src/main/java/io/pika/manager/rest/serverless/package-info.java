/** Routes of serverless tables: suspending, waking, moving, scaling and branching. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.serverless;
