/** The HTTP server, its route table, the console and the API documentation. The sub-packages hold the routes by subject. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest;
