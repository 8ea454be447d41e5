package io.pika.proxy.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.Waits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lists in memory stand in for the leaders and the coordinator, and messages are delivered in a seeded random order. */
class CrossSlotWaitsTest {
  private static final Table TABLE = new Table(1, "t", 64, TableState.READY, false, "", CrossSlot.ATOMIC,
      List.of(new SlotRange(0, 63, 1, 1, List.of(1))));

  private final Random random = new Random(1);
  private final Deque<Runnable> loop = new ArrayDeque<>();
  private final List<Runnable> network = new ArrayList<>();
  /** The key of each element. */
  private final List<String> elements = new ArrayList<>();
  private final List<Probe> parked = new ArrayList<>();
  private final CrossSlotWaits waits;
  private int transactions;

  CrossSlotWaitsTest() {
    Topology topology = new Topology();
    topology.apply(new TopologyChange(1, false, List.of(), List.of(TABLE), List.of(), List.of()));
    waits = new CrossSlotWaits(topology, (_, request, _, mode, sink) -> {
      Probe probe = new Probe(request, sink);
      network.add(() -> probe.arrive(mode));
      return probe;
    }, (_, request, _, sink) -> network.add(() -> pop(request, sink)), loop::add);
  }

  private final class Probe implements Waits.Handle {
    final Request request;
    final ReplySink sink;
    boolean cancelled;

    Probe(Request request, ReplySink sink) {
      this.request = request;
      this.sink = sink;
    }

    void arrive(Waits.Mode mode) {
      if (elements.contains(request.text(1))) {
        answer(Reply.OK);
      } else if (mode == Waits.Mode.CHECK) {
        answer(Reply.bulk(ByteBufUtil.getBytes(request.raw())));
      } else if (cancelled) {
        answer(Reply.NULL_ARRAY);
      } else {
        parked.add(this);
      }
    }

    void answer(Reply reply) {
      parked.remove(this);
      network.add(() -> sink.reply(reply));
    }

    @Override
    public void cancel() {
      network.add(() -> {
        cancelled = true;
        if (parked.contains(this)) {
          answer(Reply.NULL_ARRAY);
        }
      });
    }

    @Override
    public void expire() {
      cancel();
    }
  }

  private record Client(List<String> keys, Waits.Handle handle, List<Reply> replies) {}

  private Client block(String... keys) {
    List<Reply> replies = new ArrayList<>();
    Request request = Request.of(("BLPOP " + String.join(" ", keys) + " 0").split(" ", -1));
    return new Client(List.of(keys), waits.begin(TABLE, request, 2, replies::add), replies);
  }

  private void pop(Request request, ReplySink sink) {
    transactions++;
    Optional<String> key = IntStream.range(1, request.size() - 1).mapToObj(request::text)
        .filter(elements::contains).findFirst();
    key.ifPresent(elements::remove);
    network.add(() -> sink.reply(key.isPresent() ? Reply.bulk(key.get()) : Reply.NULL_ARRAY));
  }

  private void push(String key) {
    elements.add(key);
    parked.stream().filter(probe -> probe.request.text(1).equals(key)).toList()
        .forEach(probe -> probe.answer(Reply.OK));
  }

  private void step() {
    if (!loop.isEmpty()) {
      loop.remove().run();
    } else if (!network.isEmpty()) {
      network.remove(random.nextInt(network.size())).run();
    }
  }

  private void settle() {
    for (int steps = 0; !loop.isEmpty() || !network.isEmpty(); steps++) {
      assertThat(steps).as("nothing polls").isLessThan(1_000_000);
      step();
    }
  }

  @Test
  void idleClientsShareProbesAndAnElementWakesOnlyTheOldest() {
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      clients.add(i % 2 == 0 ? block("a", "b") : block("b", "a"));
      settle();
    }
    assertThat(parked).hasSize(2);
    for (int i = 0; i < clients.size(); i++) {
      assertThat(transactions).isEqualTo(i);
      push("b");
      settle();
      assertThat(clients.get(i).replies).containsExactly(Reply.bulk("b"));
    }
  }

  @Test
  void theShortestTimeoutStillFindsAnElement() {
    push("b");
    Client client = block("a", "b");
    client.handle.expire();
    settle();
    assertThat(client.replies).containsExactly(Reply.bulk("b"));
  }

  @Test
  void keysAndMemoryAreBounded() {
    Client wide = block(IntStream.range(0, 1025).mapToObj(Integer::toString).toArray(String[]::new));
    String huge = "k".repeat(6 << 20);
    Client first = block(huge, "a");
    Client second = block(huge, "a");
    first.handle.cancel();
    settle();
    Client third = block(huge, "a");
    settle();
    assertThat(wide.replies.toString()).contains("at most 1024 keys");
    assertThat(second.replies.toString()).contains("TRYAGAIN");
    assertThat(third.replies).isEmpty();
  }

  @Test
  void noInterleavingLosesAnElementOrAWakeUp() {
    for (int seed = 0; seed < 500; seed++) {
      random.setSeed(seed);
      elements.clear();
      List<Client> clients = new ArrayList<>(List.of(block(anyKey(), anyKey())));
      int expected = 0;
      for (int i = 0; i < 300; i++) {
        switch (random.nextInt(30)) {
          case 0, 1, 2 -> clients.add(block(anyKey(), anyKey()));
          case 3, 4 -> {
            push(anyKey());
            expected++;
          }
          case 5 -> expected -= elements.remove(anyKey()) ? 1 : 0;
          case 6 -> clients.get(random.nextInt(clients.size())).handle.expire();
          case 7 -> clients.get(random.nextInt(clients.size())).handle.cancel();
          default -> step();
        }
      }
      settle();
      assertThat(clients).as("seed %d", seed)
          .allMatch(client -> !client.replies.isEmpty() || Collections.disjoint(client.keys, elements));
      clients.forEach(client -> client.handle.cancel());
      settle();
      assertThat(parked).as("seed %d", seed).isEmpty();
      assertThat(clients).as("seed %d", seed).allMatch(client -> client.replies.size() == 1)
          .filteredOn(client -> client.replies.getFirst() instanceof Reply.Bulk)
          .hasSize(expected - elements.size());
    }
  }

  private String anyKey() {
    return "k" + random.nextInt(3);
  }
}
