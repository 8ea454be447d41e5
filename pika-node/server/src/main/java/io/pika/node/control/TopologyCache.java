package io.pika.node.control;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.bytes.Bytes;
import io.pika.core.journal.DirectoryDisk;
import io.pika.core.journal.Journal;
import io.pika.core.journal.JournalException;
import io.pika.core.journal.JournalFormat;
import io.pika.core.rpc.AttachmentsEntry;
import io.pika.core.rpc.TopologyUpdate;
import io.pika.core.topology.TopologyChange;
import io.pika.core.topology.TopologyCodec;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topology on the node's disk: a journal of the manager's own messages, from which the node starts when no
 * manager answers. Only a copy: a damaged one is put aside and the manager is asked. One thread writes, and another may close it: a
 * write that is under way ends first, and later ones fail.
 */
public final class TopologyCache implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(TopologyCache.class);
  private static final JournalFormat FORMAT = new JournalFormat("topology", 1);
  private static final int TABLES_PER_RECORD = 500;

  private final @Nullable Journal journal;
  private final List<TopologyChange> found;
  private boolean closed;

  private TopologyCache(@Nullable Journal journal, List<TopologyChange> found) {
    this.journal = journal;
    this.found = found;
  }

  /** Stores nothing. For a compute node, which never starts from an old directory. */
  public static TopologyCache none() {
    return new TopologyCache(null, new ArrayList<>());
  }

  boolean isPersistent() { return journal != null; }

  /** @param directory its own; made when it is not there */
  public static TopologyCache open(Path directory) throws IOException {
    try {
      return read(directory);
    } catch (JournalException refused) {
      if (refused.kind() != JournalException.Kind.DAMAGED) {
        throw refused;
      }
      Path aside = directory.resolveSibling(directory.getFileName() + ".damaged");
      LOG.error("{}; moved it to {} and will fetch the topology from the manager", refused.getMessage(),
          aside);
      Files.createDirectories(aside);
      Files.move(directory.resolve("journal"), aside.resolve("journal"), StandardCopyOption.REPLACE_EXISTING);
      return read(directory);
    }
  }

  private static TopologyCache read(Path directory) throws IOException {
    List<TopologyChange> found = new ArrayList<>();
    TopologyAssembly assembly = new TopologyAssembly();
    try {
      Journal journal = Journal.open(DirectoryDisk.at(directory), FORMAT, new Journal.Recovery() {
        @Override
        public void snapshot(Bytes record) {
          appended(record);
        }

        @Override
        public void appended(Bytes record) {
          TopologyChange change = assembly.add(decode(record));
          if (change != null) {
            found.add(change);
          }
        }
      });
      return new TopologyCache(journal, found);
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  private static TopologyUpdate decode(Bytes record) {
    try {
      return TopologyUpdate.parseFrom(record.array());
    } catch (InvalidProtocolBufferException newer) {
      throw new UncheckedIOException(newer);
    }
  }

  /** What was on disk at opening, in order. */
  List<TopologyChange> load() {
    return List.copyOf(found);
  }

  /** Frees what was read at opening, which would otherwise keep replaced tables and attachments in memory. */
  void release() {
    found.clear();
  }

  /** Returns when the change is safe. */
  synchronized void append(TopologyChange change) throws IOException {
    openJournal().append(List.of(Bytes.of(TopologyCodec.encode(change).toByteArray())));
  }

  boolean wantsSnapshot() {
    return requireNonNull(journal).compactionDue();
  }

  /** Returns when the snapshot has taken the place of all before it. */
  synchronized void replace(TopologyChange snapshot) throws IOException {
    List<TopologyUpdate> records = chunks(snapshot);
    // The messages share the attachments' bytes with the topology, and are serialized one at a time.
    openJournal().compact(() -> records.stream().map(update -> Bytes.of(update.toByteArray())).iterator());
  }

  private Journal openJournal() throws IOException {
    if (closed) {
      throw new IOException("the node is stopping");
    }
    return requireNonNull(journal);
  }

  /** Splits a snapshot into updates of bounded size. Only the last is complete. */
  static List<TopologyUpdate> chunks(TopologyChange snapshot) {
    TopologyUpdate whole = TopologyCodec.encode(snapshot);
    List<TopologyUpdate> records = new ArrayList<>();
    for (int from = 0; from < whole.getTablesCount(); from += TABLES_PER_RECORD) {
      int to = Math.min(from + TABLES_PER_RECORD, whole.getTablesCount());
      records.add(TopologyUpdate.newBuilder().setVersion(whole.getVersion()).setSnapshot(true)
          .addAllTables(whole.getTablesList().subList(from, to)).build());
    }
    for (int from = 0; from < whole.getTenantsCount(); from += TABLES_PER_RECORD) {
      int to = Math.min(from + TABLES_PER_RECORD, whole.getTenantsCount());
      records.add(TopologyUpdate.newBuilder().setVersion(whole.getVersion()).setSnapshot(true)
          .addAllTenants(whole.getTenantsList().subList(from, to)).build());
    }
    // Each set by itself: at its most it is as large as a record should be.
    for (AttachmentsEntry set : whole.getAttachmentsList()) {
      records.add(TopologyUpdate.newBuilder().setVersion(whole.getVersion()).setSnapshot(true)
          .addAttachments(set).build());
    }
    records.add(whole.toBuilder().clearTables().clearTenants().clearAttachments().build());
    return records;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    if (journal != null) {
      journal.close();
    }
  }
}
