/** {@code pika dev}: a standalone server with the defaults of a laptop or a CI job (docs/development.md). */
@NullMarked
package io.pika.cli.dev;

import org.jspecify.annotations.NullMarked;
