package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockFetch;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Reads the records in a manifest's deltas. A branch may use only the start of a delta, whose records carry its parent's table id. */
public final class Deltas {
  private static final int MAX_PARALLEL = 32;
  private static final long MAX_PARALLEL_BYTES = 16 << 20;

  /** Receives consecutive parts of a table's log. */
  public interface Records {
    /** The buffer holds whole records that start at this WAL offset, and is valid during the call. */
    void accept(long offset, ByteBuffer records) throws StorageException;
  }

  private Deltas() {}

  /** Reads as much as the deltas have between two record boundaries. Those that are not cached are downloaded in parallel. */
  public static void read(BlockStore blocks, Manifest manifest, long from, long to, Records sink)
      throws StorageException {
    List<Delta> deltas = manifest.getDeltasList().stream()
        .filter(delta -> Math.max(from, delta.getWalStart()) < Math.min(to, delta.getWalEnd())).toList();
    Deque<BlockFetch> ahead = new ArrayDeque<>();
    try {
      int next = 0;
      for (Delta delta : deltas) {
        while (next < deltas.size() && ahead.size() < MAX_PARALLEL
            && (ahead.isEmpty()
                || deltas.get(next).getWalEnd() - delta.getWalStart() <= MAX_PARALLEL_BYTES)) {
          Delta later = deltas.get(next++);
          ahead.add(blocks.fetch(Block.DELTA, later.getBlock(), later.getWalEnd() - later.getWalStart()));
        }
        try (BlockFetch fetch = ahead.remove()) {
          deliver(delta, fetch.await(), Math.max(from, delta.getWalStart()), Math.min(to, delta.getWalEnd()),
              sink);
        }
      }
    } finally {
      ahead.forEach(BlockFetch::close);
    }
  }

  private static void deliver(Delta delta, ByteBuffer records, long start, long end, Records sink)
      throws StorageException {
    if (records.limit() < end - delta.getWalStart()) {
      throw Block.damaged(delta.getBlock().getObject(), "it is shorter than its manifest says");
    }
    sink.accept(start, records.slice((int) (start - delta.getWalStart()), (int) (end - start)));
  }
}
