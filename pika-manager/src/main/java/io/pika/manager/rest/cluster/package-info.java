/** Routes of the cluster as a whole: status, feature level, revisions and regions. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.cluster;
