/** Commands that back up, restore and recover tables. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.backup;
