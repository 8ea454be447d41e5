package io.pika.node.storage.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.rpc.ReadsProto.HotSetRequest;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.core.rpc.ReadsProto.SavedHotSet;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.LocalStorage;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.TableReads.At;
import io.pika.node.storage.format.Checkpoints;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reads of one activation. Until it is closed, {@link OpenReads} repeats its pin. */
final class RemoteTable implements TableReads {
  private static final int HOT_SET_COPIES = 2;
  private static final int MAX_BATCH_KEYS = 4096;
  private static final int ENOUGH_KEY_BYTES = 128 << 10;

  private final int table;
  private final ReadRouter router;
  private final LongSupplier pin;
  private final FollowerWarmer warmer;
  private final OpenReads open;
  private final Supplier<@Nullable LocalStorage> local;
  private volatile @Nullable Thread warming;
  private long seenPin = -1;

  RemoteTable(int table, ReadRouter router, LongSupplier pin, OpenReads open,
      Supplier<@Nullable LocalStorage> local) {
    this.local = local;
    this.open = open;
    this.table = table;
    this.router = router;
    this.pin = pin;
    warmer = new FollowerWarmer(table, router);
  }

  int id() {
    return table;
  }

  long pin() {
    return pin.getAsLong();
  }

  /** Whether the pin has changed since the last call. One thread. */
  boolean hasNewPin() {
    long before = seenPin;
    seenPin = pin();
    return seenPin != before;
  }

  ReadRouter router() {
    return router;
  }

  /** Starts a round if there were reads since the last one, and that has ended. One thread. */
  void warmFollowers() {
    Thread last = warming;
    if (warmer.hasSamples() && (last == null || !last.isAlive())) {
      warming = Thread.ofVirtual().name("warm-followers").start(() -> {
        try {
          warmer.sendRound(pin());
        } catch (InterruptedException closed) {
          Thread.currentThread().interrupt();
        }
      });
    }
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
    return get(at, keys, header(ReadOperation.READ_GET, at, limits).build());
  }

  @Override
  public List<@Nullable Row> getReady(At at, List<byte[]> keys, Limits limits) throws StorageException {
    return get(at, keys, header(ReadOperation.READ_GET, at, limits).setOnlyReady(true).build());
  }

  private List<@Nullable Row> get(At at, List<byte[]> keys, ReadHeader header) throws StorageException {
    int count = 0;
    for (long bytes = 0; count < Math.min(keys.size(), MAX_BATCH_KEYS) && bytes < ENOUGH_KEY_BYTES; count++) {
      bytes += keys.get(count).length;
    }
    ReadCall.Result result = router.read(header, keys.subList(0, count));
    List<@Nullable Row> rows = result.rows();
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      if (row != null && row.isReady()) {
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

  @Override
  public boolean isLocal() { return local.get() != null; }

  @Override
  public @Nullable Row getNow(At at, byte[] key, int maxValueBytes) {
    LocalStorage storage = local.get();
    return storage == null ? Row.NOT_READY : storage.get(table, router.walRecovery(), at, key, maxValueBytes);
  }

  @Override
  public @Nullable Page scanNow(At at, Range range, Limits limits) {
    LocalStorage storage = local.get();
    return storage == null ? null : storage.scan(table, router.walRecovery(), at, range, limits);
  }

  private ReadCall.Result read(ReadOperation operation, At at, List<byte[]> keys, Limits limits)
      throws StorageException {
    return router.read(header(operation, at, limits).build(), keys);
  }

  private ReadHeader.Builder header(ReadOperation operation, At at, Limits limits) {
    return ReadHeader.newBuilder().setOperation(operation).setTable(table).setSlot(at.slot())
        .setWalOffset(at.walOffset()).setMaxEntries(limits.maxEntries()).setEnoughBytes(limits.enoughBytes())
        .setMaxValueBytes(limits.maxValueBytes());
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
    open.remove(this);
    Thread last = warming;
    if (last != null) {
      last.interrupt();
    }
    router.close();
  }
}
