/** Single sign-on for the console with OpenID Connect. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.sso;
