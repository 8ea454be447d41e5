/**
 * The response bodies that the manager writes and the CLI reads. A component is a JSON field, in the order
 * of the JSON, and null leaves it out. openapi.yaml describes the fields. Nothing here uses other packages.
 */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.body;
