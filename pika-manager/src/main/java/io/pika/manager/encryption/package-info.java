/** Creates, rotates and destroys the tenants' keys (docs/internals/encryption.md). */
@org.jspecify.annotations.NullMarked
package io.pika.manager.encryption;
