package io.pika.testkit.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;

/** Checks lines of {@code command --> reply}. Commands are inline commands, and a reply that ends with "..." is a prefix. */
public final class Transcript {
  private Transcript() {}

  /** Runs an inline command. */
  public interface Session {
    RespValue call(String command) throws IOException;
  }

  public static void check(RespConnection client, String lines) throws IOException {
    check(command -> {
      client.sendRaw((command + "\r\n").getBytes(UTF_8));
      client.flush();
      return client.read();
    }, lines);
  }

  public static void check(Session client, String lines) throws IOException {
    SoftAssertions all = new SoftAssertions();
    for (String line : lines.lines().toList()) {
      String[] sides = line.split(" --> ", 2);
      String reply = show(client.call(sides[0]));
      if (sides[1].endsWith("...")) {
        all.assertThat(reply).as(sides[0]).startsWith(sides[1].replace("...", ""));
      } else {
        all.assertThat(reply).as(sides[0]).isEqualTo(sides[1]);
      }
    }
    all.assertAll();
  }

  public static String show(RespValue value) {
    return value instanceof RespValue.Aggregate items
        ? items.values().stream().map(Transcript::show).collect(Collectors.joining(" ", "(", ")"))
        : value.isNull() ? "nil" : value.text();
  }

  /** Sends texts made of random tokens, and returns how many were accepted. Every other one must get a clear error. */
  public static int fuzz(RespConnection client, String tokens, Function<String, List<String>> command)
      throws IOException {
    String[] all = tokens.split(" ", -1);
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < 2500; i++) {
      String text = random.ints(random.nextInt(1, 7), 0, all.length)
          .mapToObj(each -> all[each].replace('_', ' '))
          .map(token -> token.repeat(random.nextInt(150) == 0 ? random.nextInt(3000) : 1))
          .collect(Collectors.joining());
      RespValue reply = client.call(command.apply(text).toArray(String[]::new));
      if (reply.isError()) {
        assertThat(reply.text()).as(text).matches("(?s)(ERR|WRONGTYPE) .+").doesNotContain("internal",
            "Timeout");
      } else {
        accepted++;
      }
    }
    return accepted;
  }
}
