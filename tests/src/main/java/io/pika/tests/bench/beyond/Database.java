package io.pika.tests.bench.beyond;

import io.pika.tests.bench.server.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A database that holds one data set, and the server around it. All methods block. */
interface Database {
  Duration MAX_SETTLING = Duration.ofSeconds(90);

  /** The port for clients, and the processes that run now. */
  Target target() throws IOException;

  /** The commands that each connection starts with, as words between blanks. */
  List<String> login();

  /** The exact number of keys. Wakes a suspended database. */
  long countKeys() throws IOException, InterruptedException;

  /** Waits until the processes are idle, for {@link #MAX_SETTLING} at most. */
  void settle() throws IOException, InterruptedException;

  /** Suspends the database once it has settled, and checks that it wakes with these keys. Returns false if the server cannot suspend. */
  boolean suspendAndWake(long keys) throws IOException, InterruptedException;

  /** The GET requests to the object store since the start; 0 if the server has none. */
  long storeGets();

  /** The size of the current data on disk, without its history; 0 if it is not known. */
  long storedBytes() throws IOException;
}
