package io.pika.node.load;

import static io.pika.node.store.StoreBench.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.node.engine.EngineBench;
import io.pika.node.log.LogException;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.Entry;
import io.pika.node.store.format.Layout;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.PartForm;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlotLoadTest {
  private static final byte[] KEY = bytes("key");

  @TempDir Path directory;
  private EngineBench engine;

  @BeforeEach
  void openStore() {
    engine = new EngineBench(directory);
  }

  @AfterEach
  void closeStore() {
    engine.close();
  }

  /** Takes steps, parts and their arguments. Returns the reply's items, or the error. */
  private List<Reply> load(long attempt, Object... words) throws LogException {
    List<byte[]> arguments = new ArrayList<>(List.of(bytes(Long.toString(attempt))));
    for (Object word : words) {
      arguments.add(switch (word) {
        case LoadStep step -> step.encode();
        case LoadStep.Part part -> part.encode();
        case String text -> bytes(text);
        default -> (byte[]) word;
      });
    }
    List<Reply> items = new ArrayList<>();
    engine.bench.run(1, 0, keys -> {
      try {
        items.addAll(
            ((Reply.Array) SlotLoad.run(new Args(PartForm.LOAD.request(arguments), 2), keys)).items());
      } catch (RefusalException refused) {
        items.add(refused.reply());
      }
    });
    return items;
  }

  private static byte[] hash(long size, long expireAtMs) {
    return Layout.encode(Entry.collection(Entry.HASH, new CollectionHead(77, size, new byte[0]), expireAtMs));
  }

  private static void assertFenced(List<Reply> reply) {
    assertThat(((Reply.Err) reply.getFirst()).text()).startsWith("TRYAGAIN another attempt");
  }

  @Test
  void onlyTheLatestAttemptLoadsAndItGetsTheCheckpoint() throws Exception {
    assertFenced(load(1, LoadStep.DELETE, KEY));
    load(1, LoadStep.CLAIM);
    load(1, LoadStep.CHECKPOINT, "half");
    assertFenced(load(2, LoadStep.DELETE, KEY));
    assertThat(((Reply.Bulk) load(2, LoadStep.CLAIM).get(1)).bytes()).isEqualTo(bytes("half"));
    assertFenced(load(1, LoadStep.DELETE, KEY));
    load(2, LoadStep.PUT, KEY, Layout.encode(Entry.string(bytes("v"), 0)));
    assertThat(load(2, LoadStep.CLEAR).getFirst()).isEqualTo(Reply.of(0));
    assertFenced(load(1, LoadStep.CLAIM));
  }

  @Test
  void theClaimKeepsItsStoredForm() throws Exception {
    load(7, LoadStep.CLAIM, LoadStep.CHECKPOINT, "ab");
    engine.bench.run(1, 0,
        keys -> assertThat(HexFormat.of().formatHex(requireNonNull(keys.elements(255).get(bytes("a")))))
            .isEqualTo("01" + "0000000000000007" + "6162"));
  }

  @Test
  void aCollectionSpansRequestsAndIsPatchedOnlyWhileItIsWholeAndLive() throws Exception {
    load(1, LoadStep.CLAIM, LoadStep.BEGIN, KEY, LoadStep.PUT_ROW, LoadStep.Part.ELEMENTS, "a", "1");
    Object[] patch = {LoadStep.PATCH, KEY, hash(1, 5000), LoadStep.DELETE_ROW, LoadStep.Part.ELEMENTS, "a",
        LoadStep.END, hash(1, 5000)};
    assertThat(load(1, patch)).as("unfinished").hasSize(3);
    load(1, LoadStep.CONTINUE, KEY, LoadStep.PUT_ROW, LoadStep.Part.ELEMENTS, "b", "2", LoadStep.END,
        hash(2, 0));
    assertThat(load(1, patch)).hasSize(2);
    engine.bench.run(1, 0, keys -> {
      Entry entry = requireNonNull(keys.find(KEY));
      assertThat(List.of(entry.head().size(), entry.expireAtMs())).containsExactly(1L, 5000L);
      assertThat(keys.elements(entry.head().id()).get(bytes("a"))).isNull();
      assertThat(keys.elements(entry.head().id()).get(bytes("b"))).isEqualTo(bytes("2"));
    });
    engine.bench.nowMs = 5000;
    assertThat(load(1, patch)).as("expired").hasSize(3);
  }
}
