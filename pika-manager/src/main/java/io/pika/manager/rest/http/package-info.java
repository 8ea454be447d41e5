/** One request and its answer: routes, the caller, the body, errors and cookies. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.http;
