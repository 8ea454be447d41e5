/** What all commands share: their environment, common options and exit codes. The commands are in the sub-packages, by subject. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command;
