/** Authentication, ACL users and the checks that precede every command. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.auth;
