/** Routes for a table's data, and for connecting applications to it. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.data;
