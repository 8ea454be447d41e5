/** The whole of the metadata on its way between stores, or to a file and back, while no manager works with it. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.metadata.export;
