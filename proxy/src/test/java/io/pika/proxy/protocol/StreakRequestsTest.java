package io.pika.proxy.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.proxy.routing.SlotHash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whatever is taken for a streak, the parser would have read the same. */
class StreakRequestsTest {
  private static final String[] NAMES = {"GET", "get", "SET", "sEt", "INCR", "DECR", "incrby", "DECRBY",
      "DEL",
      "G%T", "SETNX", "MGET", "mset", "SETEX", "psetex", "Expire"};
  private static final String[] OF_LIVES = {"EX", "px", "NX", "1", "60", "0", "-1", "9".repeat(12),
      "9".repeat(17)};
  private static final String LETTERS = "ab{}\r\n$*0123456789-";

  private final StreakRequests requests = new StreakRequests();

  private static ByteBuf buffer(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
  }

  private static String request(String... words) {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return text.toString();
  }

  private int take(String text) {
    int before = requests.size();
    requests.open(buffer(text));
    while (requests.next()) {
      assertThat(requests.size()).isGreaterThan(before);
    }
    return requests.size() - before;
  }

  @Test
  void takesTheCommandsOfStreaksInAnyCaseUpToAnotherOne() {
    assertThat(take(request("get", "") + request("Set", "k", "v".repeat(StreakRequests.LONGEST))
        + request("MSET", "a", "1", "b", "2") + request("INCR", "k") + request("DECRBY", "k", "1")
        + request("SET", "k", "v", "NX")
        + request("GET", "k"))).isEqualTo(6);
    assertThat(take(request("SET", "k", "v".repeat(StreakRequests.LONGEST + 1)))).isZero();
  }

  @Test
  void takesTimesToLiveThatCannotBeWrong() {
    assertThat(take(request("SET", "k", "v", "ex", "60") + request("SET", "k", "v", "PX", "7")
        + request("SETEX", "k", "2", "v")
        + request("PSETEX", "k", "3", "v") + request("EXPIRE", "k", "4") + request("SET", "k", "v")
        + request("EXPIRE", "k", "0"))).isEqualTo(6);
    assertThat(IntStream.range(0, 6).mapToLong(requests::lifeMs)).containsExactly(60_000L, 7L, 2000L, 3L,
        4000L, 0L);
  }

  @Test
  void theShortestRequestMayBeginOneAndNoPartOfItIsReadPastItsEnd() {
    String whole = request("GET", "");
    for (int length = 0; length < 2 * Long.BYTES; length++) {
      assertThat(StreakRequests.mayBegin(buffer(whole.substring(0, length)))).isFalse();
    }
    assertThat(StreakRequests.mayBegin(buffer("PING\r\n" + whole).skipBytes(6))).isTrue();
    assertThat(StreakRequests.mayBegin(buffer(request("DEL", "key")))).isFalse();
  }

  @Test
  void whatAnEarlierClientHasLeftCompletesNoRequest() {
    String whole = request("SET", "key", "value", "EX", "60");
    for (int length = 0; length < whole.length(); length++) {
      assertThat(take(whole)).isOne();
      requests.keep(0);
      assertThat(take(whole.substring(0, length))).isZero();
    }
  }

  @Test
  void takesNoMoreThanItHasRoomFor() {
    assertThat(take(request("GET", "k").repeat(2 * StreakRequests.MOST))).isEqualTo(StreakRequests.MOST);
    assertThat(requests.hasRoom()).isFalse();
    requests.keep(0);
    String large = request("SET", "k", "v".repeat(4000)).repeat(100);
    while (requests.hasRoom()) {
      assertThat(take(large)).isEqualTo(StreakRequests.READ_BYTES / (large.length() / 100));
    }
  }

  @Test
  void whatIsTakenOfDamagedRequestsIsWhatTheParserReads() throws ProtocolException {
    SplittableRandom random = new SplittableRandom(1);
    int taken = 0;
    for (int round = 0; round < 30_000; round++) {
      String text = damaged(random);
      requests.keep(0);
      taken += take(text);
      ByteBuf in = buffer(text);
      RequestParser parser = RequestParser.inPlace(RequestLimits.of(1 << 20));
      for (int row = 0; row < requests.size(); row += requests.rows(row)) {
        assertSame(row, Objects.requireNonNull(parser.next(in), text));
        assertThat(in.readerIndex()).isEqualTo(requests.from(row + requests.rows(row)));
      }
    }
    assertThat(taken).isGreaterThan(5_000);
  }

  private void assertSame(int first, Request parsed) {
    byte[] bytes = requests.bytes();
    Command command = requests.command(first);
    assertThat(parsed.command()).isEqualTo(command);
    assertThat(command.spec().hasArity(parsed.size())).isTrue();
    int next = 1;
    for (int row = first; row < first + requests.rows(first); row++) {
      assertThat(SlotHash.slot(bytes, requests.keyFrom(row), requests.keyTo(row), 16384))
          .isEqualTo(SlotHash.slot(parsed.arg(next), 16384));
      assertThat(Arrays.copyOfRange(bytes, requests.keyFrom(row), requests.keyTo(row)))
          .isEqualTo(parsed.arg(next++));
      long lifeMs = 0;
      if (command == Command.SETEX || command == Command.PSETEX || command == Command.EXPIRE) {
        lifeMs = lifeMs(parsed, next++, command == Command.PSETEX);
      }
      if (!command.spec().hasArity(2) && command != Command.EXPIRE) {
        assertThat(Arrays.copyOfRange(bytes, requests.valueFrom(row), requests.valueTo(row)))
            .isEqualTo(parsed.arg(next++));
      }
      if (command == Command.SET && next < parsed.size()) {
        assertThat(parsed.text(next)).matches("(?i)EX|PX");
        lifeMs = lifeMs(parsed, next + 1, parsed.argIs(next, "PX"));
        next += 2;
      }
      assertThat(requests.lifeMs(row)).isEqualTo(lifeMs);
    }
    assertThat(next).isEqualTo(parsed.size());
  }

  private static long lifeMs(Request parsed, int index, boolean isInMs) {
    long life = new Args(parsed, index).takeLong(1, Long.MAX_VALUE / 2000, Reply.SYNTAX_ERROR);
    return isInMs ? life : 1000 * life;
  }

  private static String damaged(SplittableRandom random) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 3; i++) {
      String[] words = Stream.generate(() -> word(random)).limit(random.nextInt(2, random.nextInt(4, 8)))
          .toArray(String[]::new);
      words[0] = NAMES[random.nextInt(NAMES.length)];
      text.append(request(words));
    }
    int at = random.nextInt(text.length());
    return text.replace(at, at + random.nextInt(2), word(random).substring(0, random.nextInt(2))).toString();
  }

  private static String word(SplittableRandom random) {
    if (random.nextBoolean()) {
      return OF_LIVES[random.nextInt(OF_LIVES.length)];
    }
    StringBuilder word = new StringBuilder();
    random.ints(random.nextInt(1, 2 << random.nextInt(7)), 0, LETTERS.length())
        .forEach(letter -> word.append(LETTERS.charAt(letter)));
    return word.toString();
  }
}
