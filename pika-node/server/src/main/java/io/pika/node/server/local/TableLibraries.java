package io.pika.node.server.local;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.AttachmentSet;
import io.pika.core.topology.Topology;
import io.pika.node.command.script.Scripts;
import io.pika.node.script.Library;
import io.pika.node.script.LibraryReader;
import io.pika.node.script.LibrarySet;
import io.pika.proxy.protocol.RefusalException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The libraries of each table, as the topology tells them, read when they are needed first. Any thread. */
public final class TableLibraries implements Scripts.Libraries {
  private static final Logger LOG = LoggerFactory.getLogger(TableLibraries.class);

  private final Topology topology;
  private final LibraryReader reader;
  private final Map<Integer, Known> tables = new ConcurrentHashMap<>();

  /** What was read of one table; guarded by itself, so that one table's libraries hold up no other's. */
  private static final class Known {
    /** Also read without the lock. */
    volatile Version read = new Version(-1, LibrarySet.EMPTY);
    Map<Bytes, Library> byCode = Map.of();
  }

  private record Version(long number, LibrarySet set) {}

  public TableLibraries(Topology topology, LibraryReader reader) {
    this.topology = topology;
    this.reader = reader;
  }

  @Override
  public @Nullable LibrarySet ifRead(int id) {
    int table = holder(id);
    Known known = tables.get(table);
    Version read = known == null ? null : known.read;
    return read != null && read.number == topology.attachments(table, AttachmentKind.LIBRARY).version()
        ? read.set
        : null;
  }

  @Override
  public LibrarySet of(int table) {
    AttachmentSet attached = topology.attachments(holder(table), AttachmentKind.LIBRARY);
    return attached.version() == 0 ? LibrarySet.EMPTY : read(table, attached);
  }

  /** The libraries of a set that is, or was, a table's. May block. */
  public LibrarySet read(int table, AttachmentSet attached) {
    Known known = tables.computeIfAbsent(holder(table), _ -> new Known());
    synchronized (known) {
      if (known.read.number != attached.version()) {
        refresh(known, attached);
      }
      return known.read.set;
    }
  }

  private void refresh(Known known, AttachmentSet attached) {
    Map<Bytes, Library> byCode = new HashMap<>();
    List<Library> all = new ArrayList<>();
    for (Attachment attachment : attached.all()) {
      try {
        Library before = known.byCode.get(attachment.content());
        Library library = before == null ? reader.read(attachment.content().array()) : before;
        byCode.put(attachment.content(), library);
        all.add(library);
      } catch (RefusalException refused) {
        LOG.warn("Cannot load library {} of a table, so its functions are unavailable: {}",
            attachment.name(),
            refused.reply().text());
      }
    }
    known.byCode = byCode;
    known.read = new Version(attached.version(), LibrarySet.of(all));
  }

  /** Where a table's libraries are attached. */
  public int holder(int table) {
    return topology.holder(table);
  }

  public void forget(int table) {
    tables.remove(table);
  }
}
