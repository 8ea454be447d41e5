/** The soak of ordinary operating trouble: stalled, full and unmounted disks, and pauses. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.operations;
