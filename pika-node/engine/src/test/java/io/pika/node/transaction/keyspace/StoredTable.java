package io.pika.node.transaction.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Partitioner;
import io.pika.node.command.CommandHandlers;
import io.pika.node.command.HandlersTarget;
import io.pika.node.command.RequestChecks;
import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.LogException;
import io.pika.node.log.LogOptions;
import io.pika.node.store.StoreBench;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.StoreOptions;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.differential.Call;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A table in a real store, on which the real handlers run directly or through a {@link TableKeySpace}. */
final class StoredTable implements SlotReader {
  private final StoreBench bench;
  private final int id;
  private final Partitioner partitioner;
  private final HandlerRegistry handlers = CommandHandlers.create(new Limits(() -> 1 << 20, 64 << 20),
      new Random(1));
  /** By the newest transaction. */
  final Set<Integer> locked = new TreeSet<>();
  int reads;

  StoredTable(StoreBench bench, int id, Partitioner partitioner) {
    this.bench = bench;
    this.id = id;
    this.partitioner = partitioner;
  }

  static StoreBench openStore(Path directory) {
    StoreBench bench = new StoreBench(directory,
        new StoreOptions(new LogOptions(FsyncMode.NO, 1 << 20, false), 64 << 20, 1 << 20, 0, 1 << 20, 8 << 20,
            64,
            Duration.ZERO, Duration.ZERO, 64 << 20));
    bench.store().followFeatureLevel(() -> FeatureLevel.MAX);
    bench.nowMs = 1_800_000_000_000L;
    return bench;
  }

  @Override
  public byte[] read(int slot, byte[] request) {
    locked.add(slot);
    reads++;
    byte[][] reply = new byte[1][];
    inSlot(slot, keys -> reply[0] = SlotReads.serve(keys, request));
    return reply[0];
  }

  void inSlot(int slot, Consumer<KeySpace> command) {
    try {
      bench.run(id, slot, command);
    } catch (LogException e) {
      throw new AssertionError(e);
    }
  }

  TableKeySpace begin(TransactionMemory memory) {
    locked.clear();
    reads = 0;
    return new TableKeySpace(new TableKeySpace.Scope(id, partitioner, bench.nowMs, FeatureLevel.MAX), this,
        memory);
  }

  void preload(TableKeySpace space, byte[] key) {
    int slot = partitioner.slot(key);
    space.preload(slot, read(slot, SlotReads.initial(List.of(key), 1)));
  }

  void commit(TableKeySpace space) {
    space.writeSets().forEach((slot, writes) -> {
      assertThat(locked).contains(slot);
      inSlot(slot, WriteSet.decode(writes)::applyTo);
    });
  }

  /** Runs one command as MULTI does, and returns its reply in RESP2. */
  String run(KeySpace keys, Call call) {
    Request request = Request.of(call.array());
    Reply reply = RequestChecks.refusal(request);
    KeySpace.Savepoint before = keys.savepoint();
    try {
      reply = reply == null
          ? Objects.requireNonNull(handlers.findNested(request)).run(new Args(request, 1), keys)
          : reply;
    } catch (RefusalException refused) {
      before.takeBack();
      reply = refused.reply();
    }
    return new String(HandlersTarget.encoded(reply, 2), StandardCharsets.ISO_8859_1);
  }

  /** Every live key with its entry and raw elements, without collection ids. */
  Map<Bytes, List<Bytes>> content() {
    Map<Bytes, List<Bytes>> content = new TreeMap<>();
    for (int slot = 0; slot < partitioner.slots(); slot++) {
      inSlot(slot, keys -> keys.scan(null, KeyFilter.ALL, Integer.MAX_VALUE).keys().forEach(key -> {
        assertThat(partitioner.slot(key)).isEqualTo(keys.slot());
        content.put(Bytes.of(key), rows(keys, Objects.requireNonNull(keys.find(key))));
      }));
    }
    return content;
  }

  private static List<Bytes> rows(KeySpace keys, Entry entry) {
    List<Bytes> rows = new ArrayList<>();
    rows.add(Bytes.of(new Encoder().entry(CollectionRef.mapIds(entry, (_, _) -> 0)).toArray()));
    for (long collection : CollectionRef.idsOf(entry)) {
      try (ElementWalk walk = keys.elements(collection).walk(Elements.FROM_START, null)) {
        while (walk.next()) {
          rows.addAll(List.of(Bytes.of(walk.name()), Bytes.of(walk.value())));
        }
      }
    }
    return rows;
  }
}
