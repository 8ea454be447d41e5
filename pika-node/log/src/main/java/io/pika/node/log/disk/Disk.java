package io.pika.node.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The files that the log lives in. It is an interface so that tests have disks that are full, that fail to sync
 * and that forget on power loss what was not synced. Used by many threads.
 */
public interface Disk {
  /** See {@link #cache}. No more than Linux reads ahead by default. */
  int SHORT_BYTES = 128 << 10;

  /** Names of the plain files in a directory, sorted; the directory is made if it is not there. */
  List<String> list(Path directory) throws IOException;

  /** Opens for reading and writing; an absent file is created. */
  File open(Path path) throws IOException;

  /**
   * Creates a file of so many zeros, which have their room on the disk, but are not written. May take a while.
   * False: there is no room, or no such thing here, and no file.
   */
  boolean reserve(Path path, long bytes) throws IOException;

  /**
   * A part of a reserved file is about to be written over: it should have its pages in memory. Up to {@link #SHORT_BYTES} get single pages, into which short
   * writes take half as long. More get large pieces, which take less for long writes and on their way to the disk.
   */
  void cache(Path path, long from, long bytes) throws IOException;

  /** What is synced of the file, if it is still there, leaves the memory: it is read from the disk the next time. */
  void evict(Path path);

  void delete(Path path) throws IOException;

  /** Replaces what has the new name, atomically. */
  void rename(Path from, Path to) throws IOException;

  /** Makes created, deleted and renamed names of a directory survive a power loss. */
  void syncDirectory(Path directory) throws IOException;

  /** One open file; positions are bytes from its begin. */
  interface File extends Closeable {
    long size() throws IOException;

    /** Reads until the buffer is full or the file ends. Returns the bytes read. */
    int read(long at, ByteBuffer into) throws IOException;

    /** Writes all, or throws and may have written a part. */
    void write(long at, ByteBuffer from) throws IOException;

    void truncate(long size) throws IOException;

    /** Returns when what was written survives a power loss. After a failure nobody knows what does. */
    void sync() throws IOException;

    /** The same of so many bytes at its begin, which it has. Whoever writes well behind them meanwhile does not wait for it. */
    void sync(long bytes) throws IOException;
  }
}
