/** REST calls and output for serverless tables and the services behind them. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.serverless;
