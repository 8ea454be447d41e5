/** Compiler checks of the build. Not part of the product. */
@org.jspecify.annotations.NullMarked
package io.pika.build;
