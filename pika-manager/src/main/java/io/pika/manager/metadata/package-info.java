/** Where the state is stored: its records, the etcd store, and its export and migration. */
@NullMarked
package io.pika.manager.metadata;

import org.jspecify.annotations.NullMarked;
