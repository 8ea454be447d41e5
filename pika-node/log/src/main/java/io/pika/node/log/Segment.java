package io.pika.node.log;

import io.pika.node.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the {@link NodeLog}, written under its lock of appends.
 *
 * <p>The file grows by steps of zeros, over which the frames are written. The file system then finds pages and notes a new length once
 * for a step, and not for each append and each sync. Zeros never reach beyond where the segment is full, so only the last one of a log ends
 * in some. See docs/internals/log.md.
 */
final class Segment {
  private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

  static final int STEP_BYTES = 256 << 10;

  /** Position of its first frame. */
  final long start;
  final Path path;
  /** Open while the segment is written to or has something to sync. */
  Disk.@Nullable File file;
  /** A file that was not created by this process has nothing that is not synced: recovery did that. */
  volatile boolean nameSynced;
  /** The file has had its full length and its pages from the start on: see {@link SegmentFiles}. */
  boolean hasPages;

  /** A position behind which the file has no frame. */
  long writtenEnd;

  /** Offset up to which no zeros are to be written. A log that stays small gets none. */
  private long zeroedTo = STEP_BYTES;

  /** Made when they are needed first. */
  private static final class Zeros {
    static final ByteBuffer STEP = ByteBuffer.allocateDirect(STEP_BYTES).asReadOnlyBuffer();
  }

  Segment(long start, Path path, Disk.@Nullable File file, boolean nameSynced) {
    this.start = start;
    this.path = path;
    this.file = file;
    this.nameSynced = nameSynced;
  }

  /**
   * Writes a frame behind all others.
   *
   * @param fullBytes of frames, with which the next segment begins
   * @throws IOException a part may have been written: see {@link #cut}
   */
  void write(long position, ByteBuffer frame, long fullBytes, FsyncMode mode) throws IOException {
    long from = offset(position);
    long to = from + frame.remaining();
    // Only zeros that were written spare each sync the note of what is in use now. A long frame is a step of its own.
    boolean zerosHelp = !hasPages || mode == FsyncMode.ALWAYS;
    if (zerosHelp && to > zeroedTo && frame.remaining() < STEP_BYTES / 2) {
      long step = (to - 1) / STEP_BYTES * STEP_BYTES;
      zeroedTo = step + STEP_BYTES;
      if (zeroedTo - SegmentHeader.BYTES <= fullBytes) {
        writeZeros(Math.max(from, step));
      }
    }
    open().write(from, frame);
    writtenEnd = position + to - from;
  }

  private void writeZeros(long from) {
    try {
      open().write(from, Zeros.STEP.slice(0, (int) (zeroedTo - from)));
    } catch (IOException e) {
      LOG.debug("The disk takes no zeros ahead of the log; it may still take the frame: {}", e.toString());
    }
  }

  /** Has the file end at a position of the log. */
  void cut(long position) throws IOException {
    open().truncate(offset(position));
  }

  long offset(long position) {
    return SegmentHeader.BYTES + position - start;
  }

  private Disk.File open() {
    if (file == null) {
      throw new IllegalStateException("the last segment of the log is closed");
    }
    return file;
  }
}
