package io.pika.node.replica;

import io.pika.node.log.LogCursor;
import io.pika.node.log.LogRecord;
import io.pika.node.log.LogSearch;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordHeader;
import io.pika.node.log.position.SlotPosition;
import io.pika.node.store.format.RecordText;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * Keeps the records for the operator that only this replica has, when the slot is led with others: one file for each time, with
 * the records as they are in the log, and one of the same name with what they say as text. The name says table, slot, and position of the
 * last record.
 */
final class DivergedTails {
  private final Path directory;
  private final NodeLog log;

  /** @param text what people read */
  record Kept(Path text, long records) {}

  DivergedTails(Path directory, NodeLog log) {
    this.directory = directory;
    this.log = log;
  }

  /**
   * Writes the records after an index, as far as the log has them. One that was written before stays.
   *
   * @param here newest record of the slot
   */
  Kept keep(Slot slot, SlotPosition here, long after) throws IOException {
    String name = slot.table() + "-" + slot.slot() + "-" + here.newest().epoch() + "-"
        + here.newest().index();
    Path text = directory.resolve(name + ".txt");
    Files.createDirectories(directory);
    try (FileChannel out = FileChannel.open(directory.resolve(name + ".records"), StandardOpenOption.CREATE,
        StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
        Writer lines = Files.newBufferedWriter(text, StandardCharsets.US_ASCII)) {
      long records = write(slot, here, after, out, lines);
      out.force(true);
      return new Kept(text, records);
    } catch (LogCursor.GoneException e) {
      throw new IOException("the log was trimmed meanwhile", e);
    }
  }

  private long write(Slot slot, SlotPosition here, long after, FileChannel out, Writer lines)
      throws IOException, LogCursor.GoneException {
    LogSearch.Found found = LogSearch.find(log, Map.of(slot,
        new LogSearch.Wanted(after + 1, here.logStart())));
    RecordText text = new RecordText();
    long records = 0;
    try (LogCursor cursor = new LogCursor(log, found.position())) {
      while (cursor.position() < here.logEnd()) {
        ByteBuffer frame = cursor.next();
        while (frame != null && frame.hasRemaining()) {
          RecordHeader header = RecordHeader.peek(frame);
          boolean wanted = header.table() == slot.table() && header.slot() == slot.slot()
              && header.position().index() > after && cursor.position() > here.logStart();
          if (wanted) {
            ByteBuffer record = frame.slice(frame.position(), header.bytes());
            lines.write(text.of(LogRecord.decode(record.duplicate())));
            while (record.hasRemaining()) {
              out.write(record);
            }
            records++;
          }
          frame.position(frame.position() + header.bytes());
        }
      }
    }
    return records;
  }
}
