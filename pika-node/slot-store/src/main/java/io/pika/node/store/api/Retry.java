package io.pika.node.store.api;

import java.util.random.RandomGenerator;

/** What stays the same while a command repeats after cache misses. Otherwise each attempt could need other keys, and none would finish. */
public interface Retry {
  /** Yields the same numbers in every attempt. */
  RandomGenerator random();

  /** The time that a script sees. It stops after several attempts, because scripts derive names from it. */
  long scriptTimeMs();

  /** Whether this attempt only finds out what the command reads. It must then leave no trace outside its key space. */
  boolean isDryRun();
}
