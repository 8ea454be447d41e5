package io.pika.node.reshard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.bytes.Bytes;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Entry;
import io.pika.node.store.format.Layout;
import io.pika.proxy.protocol.Reply;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MirrorTest {
  /** Up to two slots that never change. */
  private static final class Rows implements TableReads {
    private final List<NavigableMap<Bytes, byte[]>> slots = List.of(new TreeMap<>(), new TreeMap<>());
    private @Nullable StorageException failure;

    void put(int slot, byte[] key, byte[] value) {
      slots.get(slot).put(Bytes.of(key), value);
    }

    void string(int slot, String key, String value, long expireAtMs) {
      put(slot, Layout.meta(bytes(key)), Layout.encode(Entry.string(bytes(value), expireAtMs)));
    }

    void hash(int slot, String key, long id, String value) {
      put(slot, Layout.meta(bytes(key)),
          Layout.encode(Entry.collection(Entry.HASH, new CollectionHead(id, 1, new byte[0]), 0)));
      put(slot, Layout.element(id, bytes("field")), bytes(value));
    }

    /** One row per page. */
    @Override
    public Page scan(At at, Range range, Limits limits) throws StorageException {
      if (failure != null) {
        throw failure;
      }
      var rows = slots.get(at.slot()).subMap(Bytes.of(range.from()), Bytes.of(range.to()));
      return new Page(rows.entrySet().stream().limit(1)
          .map(row -> new Row(row.getKey().array(), row.getValue(), row.getValue().length)).toList(),
          rows.size() <= 1);
    }

    @Override
    public SortedMap<Integer, SlotSummary> attach(long walOffset) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<@Nullable Row> get(At at, List<byte[]> keys, Limits limits) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void saveHotSet(byte[] hotSet) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] hotSet() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      slots.forEach(NavigableMap::clear);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** Keys that end in an odd digit belong to slot 1 of the copy. */
  private static Mirror verified(Consumer<Rows> damage) throws Exception {
    Rows source = new Rows();
    source.string(0, "k0", "a", 9);
    source.string(0, "k2", "b", 0);
    source.hash(0, "h1", 300, "c");
    source.put(0, Layout.element(0, bytes("c")), bytes("indexes"));
    Rows copy = new Rows();
    copy.string(0, "k0", "a", 9);
    copy.string(0, "k2", "b", 0);
    copy.hash(1, "h1", 400, "c");
    Stream.of(0, 1).forEach(slot -> copy.put(slot, Layout.element(0, bytes("c")), bytes("indexes")));
    damage.accept(copy);
    Mirror mirror = new Mirror(new Mirror.Source(1, _ -> 0, source, (_, _) -> List.of()),
        new TargetSlots(2, key -> key[key.length - 1] % 2, 1, (_, _) -> Reply.OK), Checkpoint.start(0, 0));
    mirror.verify(new Snapshot(copy, 0), () -> {}, () -> () -> {});
    return mirror;
  }

  @Test
  void anEqualCopyIsVerifiedWhateverItsSlotsAndCollectionIds() throws Exception {
    assertThat(verified(_ -> {}).checkpoint().verified()).isTrue();
  }

  @Test
  void everyKindOfDifferenceFailsTheVerification() {
    List<Consumer<Rows>> damages = List.of(copy -> copy.string(0, "k0", "x", 9),
        copy -> copy.string(0, "k0", "a", 0),
        copy -> copy.string(0, "k4", "", 0), copy -> copy.slots.getFirst().pollFirstEntry(),
        copy -> copy.hash(1, "h1", 400, "x"),
        copy -> copy.put(1, Layout.element(400, bytes("more")), bytes("")),
        copy -> copy.put(1, Layout.element(0, bytes("c")), bytes("other indexes")), copy -> {
          copy.slots.getFirst().remove(Bytes.of(Layout.meta(bytes("k2"))));
          copy.string(1, "k2", "b", 0);
        });
    assertThat(damages)
        .allSatisfy(damage -> assertThatThrownBy(() -> verified(damage))
            .hasMessageStartingWith("verification failed"));
  }

  @Test
  void aCopyThatCannotBeReadIsNotVerified() {
    assertThatThrownBy(() -> verified(copy -> copy.failure = StorageException.unavailable("no server")))
        .isInstanceOf(StorageException.class).hasMessageContaining("no server");
  }

  @Test
  void aCheckpointKeepsItsStoredForm() {
    String stored = "01" + "00000002" + "0000000000000100" + "01" + "00000003" + "6b";
    Checkpoint checkpoint = new Checkpoint(2, 256, true, 3, Bytes.of("k"));
    assertThat(HexFormat.of().formatHex(checkpoint.encode())).isEqualTo(stored);
    assertThat(Checkpoint.decode(HexFormat.of().parseHex(stored))).contains(checkpoint);
    assertThat(Checkpoint.decode(new byte[0])).isEmpty();
  }
}
