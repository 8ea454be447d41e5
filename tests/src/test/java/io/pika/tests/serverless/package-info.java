/** Black box tests of serverless tables: durability, outages and upgrades, with real processes. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.serverless;
