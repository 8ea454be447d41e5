package io.pika.cli.transfer;

import io.pika.cli.redis.RedisAddress;
import io.pika.cli.redis.RedisConnection;
import io.pika.core.model.CrossSlot;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Support;
import io.pika.proxy.routing.CrossSlotCommands;
import io.pika.proxy.routing.SlotHash;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Counts the commands of a log and predicts which of them the table would refuse. Writes nothing. */
public final class DryLog implements CommandTaker {
  private static final Duration REPLY = Duration.ofSeconds(30);
  private static final int MAX_SLOTS = 16384;

  private record Layout(int slots, CrossSlot mode) {}

  private final Tally tally;
  private final RedisAddress table;
  private final Choice choice;
  /** Read only when a command depends on it, so that most dry runs need no cluster. */
  private @Nullable Layout layout;

  public DryLog(Tally tally, RedisAddress table, Choice choice) {
    this.tally = tally;
    this.table = table;
    this.choice = choice;
  }

  @Override
  public void command(Request request, long after) throws IOException {
    int[] keys = KeyFinder.keyPositions(request);
    if (keys.length > 0 && !choice.takesAnyKey(request, keys)) {
      return;
    }
    String refusal = refusal(request, keys);
    if (refusal == null) {
      tally.commands(1);
    } else {
      tally.refused(request.text(0).toUpperCase(Locale.ROOT), refusal);
    }
  }

  private @Nullable String refusal(Request request, int[] keys) {
    Command command = request.command();
    if (command == null || command.support() == Support.REFUSED) {
      return "ERR tables do not serve this command";
    }
    if (!command.hasArity(request.size())) {
      return "ERR wrong number of arguments";
    }
    if (command.support() == Support.SPLIT || isOneSlot(request, keys, MAX_SLOTS)) {
      return null;
    }
    if (layout == null) {
      layout = readLayout();
    }
    return isOneSlot(request, keys, layout.slots)
        || layout.mode == CrossSlot.ATOMIC
        || layout.mode == CrossSlot.SERVE && CrossSlotCommands.serves(command)
            ? null
            : "CROSSSLOT its keys are in different slots; run ./pika table cross-slot TABLE atomic";
  }

  private static boolean isOneSlot(Request request, int[] keys, int slots) {
    return keys.length < 2
        || Arrays.stream(keys).map(key -> SlotHash.slot(request.arg(key), slots)).distinct().count() == 1;
  }

  private Layout readLayout() {
    try (RedisConnection connection = RedisConnection.open(table, REPLY)) {
      connection.demand("PING");
      return new Layout(Marks.slots(connection), mode(connection));
    } catch (IOException unavailable) {
      tally.note("assuming a table with cross-slot atomic, because: " + unavailable.getMessage());
      return new Layout(MAX_SLOTS, CrossSlot.ATOMIC);
    }
  }

  private static CrossSlot mode(RedisConnection connection) throws IOException {
    if (Marks.isAtomic(connection)) {
      return CrossSlot.ATOMIC;
    }
    // These two tags are in different slots whenever there are several.
    return connection.call("SINTERCARD", "2", "pika:import:{a}", "pika:import:{b}").isError()
        ? CrossSlot.REFUSE
        : CrossSlot.SERVE;
  }

  @Override
  public void reached(Place.InLog place) {}

  @Override
  public void rest(Place.InLog place) {}

  @Override
  public void end(Place.InLog place) {}
}
