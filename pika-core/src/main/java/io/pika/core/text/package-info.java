/** Decoding of text that people supply: settings files, passwords and tokens. */
@org.jspecify.annotations.NullMarked
package io.pika.core.text;
