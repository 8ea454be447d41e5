package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;

/** Reads the records in a manifest's deltas. A branch may use only the start of a delta, whose records carry its parent's table id. */
public final class Deltas {
  /** Receives consecutive parts of a table's log. */
  public interface Records {
    /** The buffer holds whole records that start at this WAL offset, and is valid during the call. */
    void accept(long offset, ByteBuffer records) throws StorageException;
  }

  private Deltas() {}

  /** Reads as much as the deltas have between two record boundaries. */
  public static void read(BlockStore blocks, Manifest manifest, long from, long to, Records sink)
      throws StorageException {
    for (Delta delta : manifest.getDeltasList()) {
      long start = Math.max(from, delta.getWalStart());
      long end = Math.min(to, delta.getWalEnd());
      if (start < end) {
        try (Spool records = blocks.newSpool()) {
          records.expect(delta.getWalEnd() - delta.getWalStart());
          blocks.read(Block.DELTA, delta.getBlock(), records);
          if (records.size() < end - delta.getWalStart()) {
            throw Block.damaged(delta.getBlock().getObject(), "it is shorter than its manifest says");
          }
          sink.accept(start,
              records.content().slice((int) (start - delta.getWalStart()), (int) (end - start)));
        }
      }
    }
  }
}
