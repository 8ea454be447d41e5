/** The standalone server: a manager and the nodes of all serverless roles in one process (docs/standalone.md). */
@NullMarked
package io.pika.cli.standalone;

import org.jspecify.annotations.NullMarked;
