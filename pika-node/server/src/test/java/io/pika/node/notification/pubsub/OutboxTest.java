package io.pika.node.notification.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutboxTest {
  private static final byte[] PUBLISH = bytes("PUBLISH");

  private final List<String> sent = Collections.synchronizedList(new ArrayList<>());
  private final List<Consumer<List<Reply>>> underWay = new ArrayList<>();
  private final LongAdder dropped = new LongAdder();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(Request request) {
    return String.join(" ", IntStream.range(0, request.size()).mapToObj(request::text).toList());
  }

  private void answer() {
    underWay.removeFirst().accept(List.of());
  }

  @Test
  void whatComesWhileMessagesAreUnderWayGoesTogether() {
    Outbox outbox = new Outbox(PUBLISH, (request, whenAll) -> {
      sent.add(text(request));
      underWay.add(whenAll);
    }, dropped);
    outbox.add(bytes("a"), bytes("1"));
    outbox.add(bytes("b"), bytes("2"));
    outbox.add(bytes("a"), bytes("3"));
    assertThat(sent).containsExactly("PUBLISH a 1");
    answer();
    assertThat(sent).containsExactly("PUBLISH a 1", "PUBLISH b 2 a 3");
    answer();
    outbox.add(bytes("c"), bytes("4"));
    assertThat(sent).hasSize(3).last().isEqualTo("PUBLISH c 4");
  }

  @Test
  void isBoundedWhileNobodyAnswers() {
    Outbox outbox = new Outbox(PUBLISH, (request, whenAll) -> {
      sent.add(request.text(1));
      underWay.add(whenAll);
    }, dropped);
    byte[] megabyte = new byte[1 << 20];
    for (int i = 0; i < 40; i++) {
      outbox.add(bytes("c" + i), megabyte);
    }
    assertThat(dropped.sum()).isBetween(20L, 25L);
    while (!underWay.isEmpty()) {
      answer();
    }
    assertThat(sent).hasSize(40 - (int) dropped.sum()).startsWith("c0", "c1");
    outbox.add(bytes("later"), megabyte);
    assertThat(sent).last().isEqualTo("later");
  }

  @Test
  void goesOnAfterAFailure() {
    Outbox outbox = new Outbox(PUBLISH, (request, whenAll) -> {
      if (request.text(1).equals("bad")) {
        throw new IllegalStateException("as if the network were closed");
      }
      sent.add(text(request));
      whenAll.accept(List.of());
    }, dropped);
    outbox.add(bytes("bad"), bytes("1"));
    outbox.add(bytes("good"), bytes("2"));
    assertThat(sent).containsExactly("PUBLISH good 2");
  }

  /** Where no other node is waited for, the answer comes within the call. */
  @Test
  void nothingStaysBehindAndEachThreadsMessagesStayInOrder() throws InterruptedException {
    Outbox outbox = new Outbox(PUBLISH, (request, whenAll) -> {
      sent.add(text(request));
      whenAll.accept(List.of());
    }, dropped);
    int threads = 4;
    int each = 5_000;
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    for (int thread = 0; thread < threads; thread++) {
      byte[] channel = bytes("t" + thread);
      pool.execute(() -> IntStream.range(0, each).forEach(i -> outbox.add(channel, bytes("" + i))));
    }
    pool.shutdown();
    assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    List<String> words = sent.stream().flatMap(request -> List.of(request.split(" ")).stream())
        .filter(word -> !word.equals("PUBLISH")).toList();
    assertThat(words).hasSize(2 * threads * each);
    for (int thread = 0; thread < threads; thread++) {
      String channel = "t" + thread;
      assertThat(IntStream.range(0, words.size() / 2).filter(i -> words.get(2 * i).equals(channel))
          .mapToObj(i -> words.get(2 * i + 1)))
          .containsExactlyElementsOf(IntStream.range(0, each).mapToObj(Integer::toString).toList());
    }
  }
}
