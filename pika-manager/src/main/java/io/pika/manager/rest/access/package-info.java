/** Authenticates and throttles callers, and has the routes of accounts, sessions, tokens and the audit log. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.access;
