package io.pika.cli.source;

import io.pika.cli.transfer.CommandTaker;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Tally;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.rdb.RdbDamage;
import io.pika.proxy.rdb.RdbFile;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** Imports files: an RDB file, an append only file with or without one at its start, or several of them. */
public final class FileImport {
  private static final String STANDARD_INPUT = "-";
  /** What a string may take of the heap: it is there as it was read, and perhaps once more as it was packed. */
  private static final int HEAP_SHARE = 4;

  private final ImportOptions options;
  private final ImportRun run;

  public FileImport(ImportOptions options, Tally tally, Meter meter, DeferredExpiry expiry) {
    this.options = options;
    this.run = new ImportRun(options, tally, meter, expiry, "");
  }

  /** @param input the standard input */
  public ImportResult run(InputStream input) throws IOException, ImportTrouble {
    try (run) {
      try {
        return options.source().equals(STANDARD_INPUT) ? readInput(input) : readFiles();
      } catch (LogDamage | RdbDamage | ZipException damage) {
        // No later run gets past the damage, so none would restore the deadlines.
        run.restoreExpiry();
        throw damage;
      }
    }
  }

  private ImportResult readInput(InputStream input) throws IOException, ImportTrouble {
    BufferedInputStream in = FileFormat.contents(new BufferedInputStream(input), "the standard input");
    // Nothing is written down: who reads from a pipe begins at its start.
    run.begin(null);
    if (isLog(in)) {
      run.expectLog();
    }
    readPart(in, new Part("the standard input", 0, true));
    return end("", null);
  }

  private ImportResult readFiles() throws IOException, ImportTrouble {
    LogFiles files = LogFiles.of(Path.of(options.source()));
    try (BufferedInputStream raw = new BufferedInputStream(
        Files.newInputStream(files.parts().getFirst().path()))) {
      if (FileFormat.peek(raw) == FileFormat.GZIP) {
        run.meter().expectSteps(files.bytes());
      } else {
        run.meter().totalBytes(files.bytes());
      }
      boolean hasLog = files.parts().size() > 1 || isLog(FileFormat.contents(raw, options.source()));
      run.begin(files.identity());
      if (hasLog) {
        run.expectLog();
      }
    }
    long from = switch (run.start()) {
      case Place.InRdb(RdbFile.Position at) -> at.offset();
      case Place.InLog(long offset, long _) -> offset;
      case Place.InScan _,Place.InChanges _ -> 0;
      case null -> 0;
    };
    for (LogFiles.Part part : files.parts()) {
      boolean last = part.equals(files.parts().getLast());
      if (last || part.end() > from) {
        try (BufferedInputStream raw = new BufferedInputStream(counted(part.path()));
            InputStream in = files.parts().size() > 1 ? raw : FileFormat.contents(raw, options.source())) {
          in.skipNBytes(Math.max(0, from - part.start()));
          readPart(in, new Part(part.path().toString(), part.start(), last));
        }
      }
    }
    return end(from == 0 ? "" : "byte " + from, files.parts().getFirst().path());
  }

  /** Counts the bytes of a file before they are decompressed. */
  private InputStream counted(Path file) throws IOException {
    return new FilterInputStream(Files.newInputStream(file)) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, length);
        run.meter().addSteps(Math.max(0, count));
        return count;
      }
    };
  }

  private ImportResult end(String from, @Nullable Path file) throws IOException {
    ImportResult result = run.end(from);
    run.meter().finishCopy();
    run.verifyFile(file);
    return result;
  }

  /** @param start its first byte's offset in all files @param isLast only then it may end anywhere */
  private record Part(String name, long start, boolean isLast) {}

  /** @param raw stands where an earlier start had come to, if that is in this part, else at its start */
  private void readPart(InputStream raw, Part part) throws IOException {
    BufferedInputStream in = new BufferedInputStream(raw);
    Place start = run.start();
    if (start instanceof Place.InLog log && log.offset() > part.start) {
      readLog(in, part, log);
    } else if (start instanceof Place.InRdb(RdbFile.Position at) && part.start == 0) {
      readRdb(in, part, at);
    } else if (isRdb(in)) {
      readRdb(in, part, RdbFile.Position.START);
    } else {
      readLog(in, part, new Place.InLog(part.start, 0));
    }
  }

  private void readRdb(InputStream in, Part part, RdbFile.Position from) throws IOException {
    RdbFile file = new RdbFile(in, from, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    file.recallTemplates(() -> FileFormat
        .contents(new BufferedInputStream(Files.newInputStream(Path.of(part.name))), options.source()));
    new RdbSource(run).read(file);
    run.compare();
    readLog(file.rest(), part, new Place.InLog(part.start + file.offset(), 0));
  }

  private void readLog(InputStream in, Part part, Place.InLog from) throws IOException {
    // What follows an RDB file is read as a log, and is usually empty.
    if (run.isRangeTable() && in.read() < 0) {
      return;
    }
    CommandTaker taker = run.commands();
    LogReader reader = new LogReader(in, from.offset());
    LogSource source = new LogSource(run, taker, from, LogSource.Origin.FILE);
    for (Request request = reader.next(); request != null; request = reader.next()) {
      source.take(request, reader.offset());
      run.meter().bytes(reader.offset());
    }
    if (reader.isInCommand() || source.isInTransaction()) {
      String where = part.name + " ends in the middle of a "
          + (reader.isInCommand() ? "command" : "transaction")
          + " that begins at byte " + (source.safe().offset() - part.start);
      if (!part.isLast) {
        throw new LogDamage(where + ", and is not the last of its files");
      }
      // A crashed Redis leaves such a file, but in a pipe it more likely means that the transfer broke.
      if (options.source().equals(STANDARD_INPUT)) {
        run.tally().leftOut("incomplete commands, and any that followed", 1, where);
      }
      run.tally().note(where + "; everything before it was imported, as Redis does");
    }
    taker.end(source.safe());
    if (part.isLast) {
      run.compare();
    }
  }

  private static boolean isLog(BufferedInputStream in) throws IOException {
    return !isRdb(in) || RdbHeader.peek(in).startsLog();
  }

  private static boolean isRdb(BufferedInputStream in) throws IOException {
    return FileFormat.peek(in) == FileFormat.RDB;
  }
}
