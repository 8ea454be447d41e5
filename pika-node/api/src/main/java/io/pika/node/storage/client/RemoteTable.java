package io.pika.node.storage.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.rpc.ReadsProto.HotSetRequest;
import io.pika.core.rpc.ReadsProto.PinRequest;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.core.rpc.ReadsProto.SavedHotSet;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.format.Checkpoints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reads of one activation. Until it is closed, it repeats the pin, probes failed servers and warms followers. */
final class RemoteTable implements TableReads {
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(3);
  private static final int HOT_SET_COPIES = 2;
  private static final int MAX_BATCH_KEYS = 4096;
  private static final int ENOUGH_KEY_BYTES = 128 << 10;

  private interface Task {
    void run() throws InterruptedException;
  }

  private final int table;
  private final ReadRouter router;
  private final LongSupplier pin;
  private final FollowerWarmer warmer;
  private final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();

  RemoteTable(int table, ReadRouter router, LongSupplier pin) {
    this.table = table;
    this.router = router;
    this.pin = pin;
    warmer = new FollowerWarmer(table, router);
  }

  void start() {
    repeat(ROUND, () -> sendPin(router.owner()));
    repeat(PROBE_INTERVAL, () -> router.suspects().forEach(this::sendPin));
    repeat(ROUND, () -> warmer.sendRound(pin.getAsLong()));
  }

  private void repeat(Duration interval, Task task) {
    background.execute(() -> {
      try {
        while (true) {
          Thread.sleep(interval);
          task.run();
        }
      } catch (InterruptedException closed) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private void sendPin(int node) {
    router.tryCall(node,
        server -> server.pin(PinRequest.newBuilder().setTable(table).setWalOffset(pin.getAsLong()).build()));
  }

  @Override
  public SortedMap<Integer, SlotSummary> attach(long walOffset) throws StorageException {
    SortedMap<Integer, SlotSummary> slots = new TreeMap<>();
    for (Row row : read(ReadOperation.READ_ATTACH, new At(0, walOffset), List.of(), Limits.NONE)
        .rows()) {
      SlotCheckpoint slot = checkpoint(requireNonNull(row));
      slots.put(slot.getSlot(), Checkpoints.decode(slot));
    }
    return slots;
  }

  private static SlotCheckpoint checkpoint(Row row) throws StorageException {
    try {
      return SlotCheckpoint.parseFrom(row.value());
    } catch (InvalidProtocolBufferException e) {
      throw StorageException.from(e);
    }
  }

  @Override
  public List<@Nullable Row> get(At at, List<byte[]> keys, Limits limits) throws StorageException {
    int count = 0;
    for (long bytes = 0; count < Math.min(keys.size(), MAX_BATCH_KEYS) && bytes < ENOUGH_KEY_BYTES; count++) {
      bytes += keys.get(count).length;
    }
    ReadCall.Result result = read(ReadOperation.READ_GET, at, keys.subList(0, count), limits);
    List<@Nullable Row> rows = result.rows();
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      if (row != null) {
        rows.set(i, new Row(keys.get(i), row.value(), row.valueLength()));
        if (result.end().getCached()) {
          warmer.offer(at, keys.get(i));
        }
      }
    }
    return rows;
  }

  @Override
  public Page scan(At at, Range range, Limits limits) throws StorageException {
    ReadCall.Result result = read(
        range.direction() == Direction.FORWARD ? ReadOperation.READ_SCAN : ReadOperation.READ_REVERSE_SCAN,
        at, List.of(range.from(), range.to()), limits);
    List<Row> rows = new ArrayList<>(result.rows().size());
    for (Row row : result.rows()) {
      rows.add(requireNonNull(row));
    }
    if (result.end().getCached() && !rows.isEmpty()) {
      warmer.offer(at, rows.getFirst().key());
    }
    return new Page(rows, result.end().getComplete());
  }

  private ReadCall.Result read(ReadOperation operation, At at, List<byte[]> keys, Limits limits)
      throws StorageException {
    return router.read(ReadHeader.newBuilder().setOperation(operation).setTable(table).setSlot(at.slot())
        .setWalOffset(at.walOffset()).setMaxEntries(limits.maxEntries()).setEnoughBytes(limits.enoughBytes())
        .setMaxValueBytes(limits.maxValueBytes()).build(), keys);
  }

  @Override
  public void saveHotSet(byte[] hotSet) {
    if (hotSet.length > MAX_HOT_SET_BYTES) {
      throw new IllegalArgumentException("a hot set of " + hotSet.length + " bytes is too large");
    }
    SavedHotSet request = SavedHotSet.newBuilder().setTable(table).setContent(ByteString.copyFrom(hotSet))
        .build();
    hotSetServers().forEach(node -> router.tryCall(node, server -> server.saveHotSet(request)));
  }

  @Override
  public byte[] hotSet() {
    HotSetRequest request = HotSetRequest.newBuilder().setTable(table).build();
    return hotSetServers().flatMap(node -> router.tryCall(node, server -> server.getHotSet(request)).stream())
        .map(SavedHotSet::getContent).filter(content -> !content.isEmpty()).findFirst()
        .orElse(ByteString.EMPTY).toByteArray();
  }

  private Stream<Integer> hotSetServers() {
    return router.servers(0).stream().filter(node -> !router.suspects().contains(node)).limit(HOT_SET_COPIES);
  }

  @Override
  public void close() {
    background.shutdownNow();
    router.close();
  }
}
