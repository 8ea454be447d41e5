/** Wakes serverless tables for the requests that need them. */
@org.jspecify.annotations.NullMarked
package io.pika.proxy.activation;
