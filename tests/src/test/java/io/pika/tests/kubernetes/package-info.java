/** The Helm chart and the Kubernetes provisioner against a real API server. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.kubernetes;
