/** Black box tests of tenants: logins, isolation, quotas, usage and encryption, with real processes. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.tenant;
