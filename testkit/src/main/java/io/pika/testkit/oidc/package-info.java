/** A mock identity provider. */
@org.jspecify.annotations.NullMarked
package io.pika.testkit.oidc;
