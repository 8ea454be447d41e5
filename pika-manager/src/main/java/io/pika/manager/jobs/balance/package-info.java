/** Splits, merges and moves slots by their size and load, for tables whose policy asks for it. */
@NullMarked
package io.pika.manager.jobs.balance;

import org.jspecify.annotations.NullMarked;
