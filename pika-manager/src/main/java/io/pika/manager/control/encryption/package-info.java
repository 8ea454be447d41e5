/** Creates, rotates and destroys the tenants' keys (docs/internals/api.md). */
@org.jspecify.annotations.NullMarked
package io.pika.manager.control.encryption;
