/** Commands for tenants, their usage and their encryption keys. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.tenant;
