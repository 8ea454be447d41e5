package io.pika.node.store.rocksdb;

import io.pika.node.store.api.StoreException;
import io.pika.node.store.engine.EngineFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An external SST file. It lies in RocksDB's directory, so that ingesting it takes a hard link and no copy. */
final class RocksFile implements EngineFile {
  private static final Logger LOG = LoggerFactory.getLogger(RocksFile.class);
  static final String SUFFIX = ".ingest";
  /** Spreads the writes, so that the final sync does not delay other disk requests. */
  private static final int BYTES_PER_SYNC = 1 << 20;

  private static final int WARM_STEP_BYTES = 128 << 10;

  private final RocksDB db;
  private final RocksMaintenance maintenance;
  private final Path path;
  private final SstFileWriter writer;
  private long bytes;

  RocksFile(RocksDB db, RocksMaintenance maintenance, Options options, Path path) {
    this.db = db;
    this.maintenance = maintenance;
    this.path = path;
    try (EnvOptions fileOptions = new EnvOptions()) {
      this.writer = new SstFileWriter(fileOptions.setBytesPerSync(BYTES_PER_SYNC), options);
    }
  }

  /** Deletes the files that a crash has left. */
  static void deleteAll(Path directory) {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
      for (Path file : files) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new StoreException(StoreException.Kind.DISK, "an unfinished SST file cannot be deleted: " + e, e);
    }
  }

  /** Only a flush moves large values to blob files. */
  @Override
  public boolean offer(byte[] key, byte[] value) {
    if (value.length >= RocksEngine.LARGE_VALUE_BYTES) {
      return false;
    }
    try {
      if (bytes == 0) {
        writer.open(path.toString());
      }
      writer.put(key, value);
    } catch (RocksDBException e) {
      throw RocksEngine.failure("writing an SST file failed", e);
    }
    bytes += key.length + value.length;
    return true;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public void seal() {
    // A file that overlaps other data goes to L0, so it is throttled like any write.
    maintenance.beforeWrite(bytes);
    try {
      writer.finish();
    } catch (RocksDBException e) {
      throw RocksEngine.failure("writing an SST file failed", e);
    }
  }

  /** RocksDB evicts an external file from the page cache as it writes it, and rocksdbjni has no option against that. */
  @Override
  public void warm(Runnable afterStep) {
    ByteBuffer step = ByteBuffer.allocate(WARM_STEP_BYTES);
    try (FileChannel file = FileChannel.open(path)) {
      while (file.read(step.clear()) > 0) {
        afterStep.run();
      }
    } catch (IOException e) {
      throw new StoreException(StoreException.Kind.DISK, "reading a new SST file failed: " + e, e);
    }
  }

  @Override
  public void ingest() {
    try (IngestExternalFileOptions options = new IngestExternalFileOptions()) {
      db.ingestExternalFile(List.of(path.toString()), options.setMoveFiles(true));
    } catch (RocksDBException e) {
      throw RocksEngine.failure("ingesting an SST file failed", e);
    }
  }

  @Override
  public void close() {
    writer.close();
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.warn("Cannot delete {}, which remains until the next start: {}", path, e.toString());
    }
  }
}
