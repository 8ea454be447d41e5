package io.pika.node.compute.standby;

import io.pika.node.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/** One table's committed records, decrypted. One thread at a time; calls block up to a deadline. */
public interface CommittedLog {
  interface Sink {
    /** The buffer holds whole records, and is valid during the call. */
    void accept(ByteBuffer records) throws StorageException;
  }

  /** The offset after every record that was committed before this call. */
  long end() throws StorageException;

  /**
   * Passes on up to a few megabytes that follow a record boundary. If there are none yet, it waits briefly for a commit.
   *
   * @return where the log ended; empty if the caller is too far behind, and must attach again
   */
  OptionalLong read(long offset, Sink sink) throws StorageException;
}
