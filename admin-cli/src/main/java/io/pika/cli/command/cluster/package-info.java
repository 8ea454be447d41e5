/** Commands that administer nodes, upgrades, revisions, regions and metadata. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.cluster;
