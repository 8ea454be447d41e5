package io.pika.node.idle;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.engine.Engine;
import io.pika.node.engine.task.Block;
import io.pika.proxy.activation.IdleWaits;
import io.pika.proxy.protocol.Request;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the client commands that this node runs for serverless tables, and remembers their blocking commands. Ignores classic tables. Any thread. */
public final class TableActivity {
  /** More than fit into {@link IdleWaits}. */
  private static final int MAX_RECENT = 512;
  private static final int MAX_REQUEST_BYTES = 16 << 10;

  private final Topology topology;
  private final Engine engine;
  private final Map<Integer, Usage> tables = new ConcurrentHashMap<>();

  private record Blocking(int slot, Block park) {}

  private static final class Usage {
    final LongAdder commands = new LongAdder();
    /** By ticket. Apart from the recent ones, so that those cannot evict a client that blocks for hours; bounded by the peer connections. */
    private final Map<Bytes, Blocking> blocked = new HashMap<>();
    /** By fingerprint, newest first. */
    private final SequencedMap<Bytes, Blocking> recent = new LinkedHashMap<>();

    synchronized void block(Blocking command) {
      blocked.put(command.park.ticket(), command);
    }

    synchronized void unblock(Bytes ticket) {
      Blocking command = blocked.remove(ticket);
      if (command != null) {
        remember(command);
      }
    }

    synchronized void remember(Blocking command) {
      if (command.park.request().rawLength() <= MAX_REQUEST_BYTES) {
        recent.putFirst(IdleWaits.fingerprint(command.park.request()), command);
      }
      if (recent.size() > MAX_RECENT) {
        recent.pollLastEntry();
      }
    }

    synchronized List<Blocking> candidates() {
      blocked.values().forEach(this::remember);
      return List.copyOf(recent.values());
    }
  }

  public TableActivity(Topology topology, Engine engine) {
    this.topology = topology;
    this.engine = engine;
    topology.listen(_ -> tables.keySet().removeIf(table -> topology.table(table) == null));
  }

  /** A client command, or a batch of them, has arrived. A hot path. */
  public void touch(int table) {
    Usage usage = usage(table);
    if (usage != null) {
      usage.commands.increment();
    }
  }

  /** Grows with every {@link #touch}. */
  public long count(int table) {
    Usage usage = tables.get(table);
    return usage == null ? 0 : usage.commands.sum();
  }

  /** A blocking command has arrived; {@link #unblocked} must follow. */
  public void blocked(int table, int slot, Block park) {
    Usage usage = usage(table);
    if (usage != null) {
      usage.block(new Blocking(slot, park));
    }
  }

  /** A blocking command was answered, refused or dropped. */
  public void unblocked(int table, Block park) {
    Usage usage = tables.get(table);
    if (usage != null) {
      usage.unblock(park.ticket());
    }
  }

  /** An XREAD has asked what {@code $} stands for. */
  public void resolved(int table, int slot, Supplier<Block> park) {
    Usage usage = usage(table);
    if (usage != null) {
      usage.remember(new Blocking(slot, park.get()));
    }
  }

  /** The remembered blocking commands that find nothing, as {@link IdleWaits}. The table must admit no more commands. Blocks. */
  public byte[] idleWaits(int table) {
    IdleWaits idle = new IdleWaits();
    for (Blocking command : tables.getOrDefault(table, new Usage()).candidates()) {
      Request resolved = engine.ifBlocked(table, command.slot, command.park);
      if (resolved != null) {
        idle.add(command.park.request(), resolved);
      }
    }
    return idle.encode();
  }

  private @Nullable Usage usage(int id) {
    Table table = topology.table(id);
    return table != null && table.isServerless() ? tables.computeIfAbsent(id, _ -> new Usage()) : null;
  }
}
