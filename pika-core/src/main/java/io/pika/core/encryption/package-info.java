/** Data keys, master keys and their stored formats. All cryptography is done by Tink. */
@org.jspecify.annotations.NullMarked
package io.pika.core.encryption;
