package io.pika.node.store.rocksdb;

import io.pika.core.rate.WorkKind;
import io.pika.node.admission.AdmissionController;
import java.util.function.DoubleSupplier;
import org.rocksdb.Env;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Holds RocksDB's own threads to their CPU shares, by way of byte rates. It limits what compactions read, because a limit on writes would also
 * delay flushes. Obsolete files are truncated in steps: freeing gigabytes at once stalls every other request to the disk.
 */
final class RocksThrottle implements AutoCloseable {
  /** About what a core compacts in a second. The controller's feedback makes up for other data. */
  private static final double COMPACTED_BYTES_PER_CORE = 100 << 20;
  private static final double DELETED_BYTES_PER_CORE = 400 << 20;
  /** No higher, because RocksDB spends the rest of a refill before a lower rate takes effect. */
  private static final long UNLIMITED = 4L << 30;
  private static final long REFILL_MICROS = 2500;
  private static final long TRUNCATION_BYTES = 2 << 20;
  /** RocksDB deletes at once above this ratio of obsolete to live bytes, and a drained node has hardly any live ones. */
  private static final double MAX_TRASH_RATIO = 1e9;

  private final SstFileManager files;
  private final RateLimiter reads;
  private long countedBytes;

  RocksThrottle(Options options) throws RocksDBException {
    files = new SstFileManager(Env.getDefault(), null, 0, MAX_TRASH_RATIO, TRUNCATION_BYTES);
    reads = new RateLimiter(UNLIMITED, REFILL_MICROS, RateLimiter.DEFAULT_FAIRNESS,
        RateLimiterMode.READS_ONLY);
    options.setRateLimiter(reads).setSstFileManager(files);
  }

  /** Called by one thread. The boost multiplies the rates, and may be infinite. */
  void adjust(AdmissionController admission, DoubleSupplier boost) {
    long bytes = reads.getTotalBytesThrough();
    if (bytes > countedBytes) {
      admission.ran(WorkKind.COMPACTION,
          (long) (1e9 * (double) (bytes - countedBytes) / COMPACTED_BYTES_PER_CORE));
      countedBytes = bytes;
    }
    double cores = admission.cores(WorkKind.COMPACTION);
    cores *= Double.isFinite(cores) ? boost.getAsDouble() : 1;
    reads.setBytesPerSecond(Math.min(UNLIMITED, (long) (cores * COMPACTED_BYTES_PER_CORE)));
    // Deletion keeps ahead of the compactions, so that obsolete files do not pile up.
    files.setDeleteRateBytesPerSecond(Double.isFinite(cores) ? (long) (cores * DELETED_BYTES_PER_CORE) : 0);
  }

  @Override
  public void close() {
    reads.close();
    files.close();
  }
}
