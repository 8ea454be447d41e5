/** Parses and checks what a request names or sets: tables, tenants, pages, times and passwords. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.input;
