package io.pika.tests.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A copy of a table that follows its feed. It reads a key from the table only if the key's last change came without a value. */
final class FeedCopy {
  /** Every change so far, in order. */
  final List<RespValue> seen = new ArrayList<>();
  private final Map<String, String> contents = new TreeMap<>();
  private final Map<String, Long> slots = new HashMap<>();
  private final Set<String> unread = new HashSet<>();
  private String cursor = "0";

  /** Returns whether there is more. */
  boolean poll(RespConnection client, String options) throws IOException {
    RespValue reply = Contents.call(client, "PKCHANGES " + cursor + " " + options);
    if (reply.isError()) {
      assertThat(reply.text()).startsWith("TRYAGAIN");
      return true;
    }
    cursor = reply.items().getFirst().text();
    for (RespValue change : reply.items().get(1).items()) {
      seen.add(change);
      apply(change.items());
    }
    return reply.items().getLast().number() == 1;
  }

  void catchUp(RespConnection client, int count) throws IOException {
    for (int calls = 0; poll(client, "COUNT " + count); calls++) {
      assertThat(calls).isLessThan(100_000);
    }
  }

  private void apply(List<RespValue> change) {
    long slot = change.get(7).number();
    if (change.get(4).text().equals("flush")) {
      contents.keySet().removeIf(key -> slots.getOrDefault(key, -1L) == slot);
      return;
    }
    String key = change.get(2).text();
    slots.put(key, slot);
    unread.remove(key);
    if (change.get(4).text().equals("delete")) {
      assertThat(contents.remove(key)).as("%s existed", key).isNotNull();
      return;
    }
    contents.put(key, Contents.describe(change.get(3).text(), change.get(5),
        change.get(6).isNull() ? -1 : change.get(6).number()));
    if (change.get(5).isNull()) {
      unread.add(key);
    }
  }

  Map<String, String> contents(RespConnection client) throws IOException {
    catchUp(client, 7);
    for (String key : unread) {
      contents.replace(key, Contents.read(client, key));
    }
    unread.clear();
    return contents;
  }
}
