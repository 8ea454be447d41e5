package io.pika.cli.transfer;

import io.pika.proxy.protocol.Glob;
import io.pika.proxy.protocol.Request;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Which keys of a source are taken.
 *
 * @param database empty: of all databases
 * @param match null: whatever they are called
 */
public record Choice(OptionalLong database, @Nullable Glob match) {
  public boolean takesDatabase(long number) {
    return database.isEmpty() || database.getAsLong() == number;
  }

  public boolean takesKey(byte[] key) {
    return match == null || match.matches(key);
  }

  /** Part of a state file's source, because an import that resumed with other keys would lack those before its position. */
  public String describe() {
    return (database.isEmpty() ? "all databases" : "database " + database.getAsLong())
        + (match == null ? "" : ", keys " + match);
  }

  /** @param keys positions in the request */
  boolean takesAnyKey(Request request, int[] keys) {
    return match == null || Arrays.stream(keys).anyMatch(key -> takesKey(request.arg(key)));
  }
}
