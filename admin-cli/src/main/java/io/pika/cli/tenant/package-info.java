/** Options and output for tenants, limits and usage. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.tenant;
