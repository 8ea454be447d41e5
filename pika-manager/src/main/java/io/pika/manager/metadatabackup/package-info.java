/** Backs up the metadata to the object store, and rebuilds it from that backup and the nodes' topology. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.metadatabackup;
