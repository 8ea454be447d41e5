/** Jepsen's bank test for cross-slot transactions: transfers and audits under faults, on every kind of table. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.bank;
