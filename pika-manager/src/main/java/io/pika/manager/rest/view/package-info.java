/** The JSON of tables, nodes, jobs and serverless services, as an operator or a tenant sees it. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.view;
