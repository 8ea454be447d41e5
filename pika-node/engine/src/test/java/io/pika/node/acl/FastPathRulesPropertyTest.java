package io.pika.node.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.StoredUser;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakRequests;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The fast path admits exactly the requests that the general check permits, unless matching is expensive. */
final class FastPathRulesPropertyTest {
  private static final List<String> RULES = List.of("~a*", "%R~a", "%W~a", "%R~b*", "%W~?", "~[ab]b", "~*",
      "%R~*", "+@all",
      "+@read", "+@write", "+@string", "-set", "-mget", "-incr", "+expire", "(~b +@all)", "(%W~a* +@write)",
      "(%R~ab +mget)");
  private static final List<String> FORMS = List.of("GET k", "SET k v", "SET k v EX 1", "SET k v PX 1",
      "SETEX k 1 v",
      "PSETEX k 1 v", "EXPIRE k 1", "MGET k k k", "MSET k v k v", "INCR k", "DECR k", "INCRBY k 1",
      "DECRBY k 1");
  private static final List<String> KEYS = List.of("a", "b", "ab", "bb", "c", "");

  private final Random random = new Random(52);
  private final StreakRequests requests = new StreakRequests();

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static User user(List<String> rules) {
    return User.of(new StoredUser(true, true, List.of(), rules.stream().map(Bytes::of).toList()));
  }

  private boolean admits(User user, Request request) {
    int first = requests.size();
    requests.open(request.raw());
    assertThat(requests.next()).isTrue();
    return user.surelyPermits(requests, first);
  }

  @Test
  void bothChecksAgree() {
    int permitted = 0;
    for (int round = 0; round < 1000; round++) {
      List<String> rules = Stream.generate(() -> any(RULES)).limit(random.nextInt(1, 8)).toList();
      User user = user(rules);
      requests.keep(0);
      for (String form : FORMS) {
        String[] words = Stream.of(form.split(" ", -1)).map(word -> word.equals("k") ? any(KEYS) : word)
            .toArray(String[]::new);
        Request request = Request.of(words);
        boolean expected = user.denial(request) == null;
        assertThat(admits(user, request)).as("%s: %s", rules, List.of(words)).isEqualTo(expected);
        assertThat(user.surelyPermits(request)).isEqualTo(expected);
        permitted += expected ? 1 : 0;
      }
    }
    assertThat(permitted).isBetween(1000, 12_000);
  }

  @Test
  void anExpensiveMatchIsLeftToTheCheckThatChargesIt() {
    User user = user(List.of("+@all", "~*aaaaab"));
    Request request = Request.of("GET", "a".repeat(5000) + "b");

    assertThat(admits(user, request)).isFalse();
    assertThat(user.surelyPermits(request)).isFalse();
    assertThat(user.denial(request)).isNull();
  }
}
