/** Commands for accounts, API tokens, ACL users and the audit log. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.access;
