/** The stored records of tenants, accounts, sessions, tokens and the audit log. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state.access;
