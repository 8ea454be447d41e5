package io.pika.cli.source;

import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.CommandTaker;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Samples;
import io.pika.cli.transfer.Tally;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Group;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Numbers;
import io.pika.proxy.protocol.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the commands of a log that change data to a taker. The log's own words are understood here: which database the
 * commands work on, and transactions, which are given only when they are complete. For one thread.
 */
final class LogSource {
  enum Origin {
    FILE, SERVER
  }

  private final Origin origin;
  private final Choice choice;
  private final CommandTaker taker;
  private final Samples samples;
  private final Tally tally;
  private final ImportRun run;
  private long database;
  /** Of an open transaction; null: there is none. */
  private @Nullable List<Held> open;
  private Place.InLog safe;

  /** @param after offset behind it */
  private record Held(Request request, long after) {}

  LogSource(ImportRun run, CommandTaker taker, Place.InLog from, Origin origin) {
    this.origin = origin;
    this.run = run;
    this.choice = run.options().choice();
    this.taker = taker;
    this.samples = run.samples();
    this.tally = run.tally();
    this.database = from.database();
    this.safe = from;
  }

  /** From where the log can be read again: behind the last complete transaction. */
  Place.InLog safe() {
    return safe;
  }

  boolean isInTransaction() { return open != null; }

  /** Takes over the request. @param after the log's offset behind it */
  void take(Request request, long after) throws IOException {
    Command command = request.command();
    List<Held> held = open;
    switch (command) {
      case MULTI -> {
        open = new ArrayList<>();
        request.release();
        return;
      }
      case EXEC -> {
        request.release();
        open = null;
        for (Held each : held == null ? List.<Held>of() : held) {
          give(each.request, each.after);
        }
      }
      case null, default -> {
        if (held != null) {
          held.add(new Held(request, after));
          return;
        }
        give(request, after);
      }
    }
    safe = new Place.InLog(after, database);
    taker.reached(safe);
  }

  private void give(Request request, long after) throws IOException {
    try {
      switch (request.command()) {
        case SELECT -> database = Long.parseLong(request.text(1));
        case PING, REPLCONF, PUBLISH, SPUBLISH -> {
          return;
        }
        case null, default -> {
          if (isBetweenDatabases(request)) {
            tally.refused(request.text(0).toUpperCase(Locale.ROOT),
                "it involves several databases, and a table has only one");
          } else if (choice.takesDatabase(database) || isServerWide(request)) {
            apply(request, after);
          } else {
            tally.otherDatabaseCommand(database);
          }
        }
      }
    } finally {
      request.release();
    }
  }

  private void apply(Request request, long after) throws IOException {
    // Redis 8 logs HINCRBYFLOAT as HSETEX key KEEPTTL FIELDS 1 field value. HSET would drop the field's expiry.
    if (!run.tableExpiresFields() && request.size() == 7 && request.argIs(0, "HSETEX")
        && request.argIs(2, "KEEPTTL")
        && request.argIs(3, "FIELDS")) {
      give(Request.of("HSET".getBytes(StandardCharsets.US_ASCII), request.arg(1), request.arg(5),
          request.arg(6)), after);
      return;
    }
    boolean flushes = request.command() == Command.FLUSHALL || request.command() == Command.FLUSHDB;
    if (flushes && origin == Origin.FILE && run.tableHadKeys()) {
      tally.refused(request.text(0).toUpperCase(Locale.ROOT),
          "it would also delete the keys that the table had before; run BGREWRITEAOF at the source, then start again with an empty table");
      return;
    }
    if (flushes && run.isShard()) {
      tally.refused(request.text(0).toUpperCase(Locale.ROOT),
          "it emptied one shard, and would delete the keys of all shards here; import again into an empty table");
      return;
    }
    if (request.command() instanceof Command known
        ? known.spec().group() == Group.SEARCHES
        : request.text(0).contains(".")) {
      run.moduleData("commands of modules", request.arg(0));
      return;
    }
    if (origin == Origin.FILE) {
      sample(request);
    }
    taker.command(request, after);
  }

  /** A file cannot be queried, so only keys whose last command states their whole value can be verified. */
  private void sample(Request request) {
    int[] keys = KeyFinder.keyPositions(request);
    // Before Redis 7.0 a log may contain scripts, which can write keys that they do not declare.
    if (keys.length == 0 || request.command() == Command.EVAL || request.command() == Command.EVALSHA) {
      samples.forgetAll();
    }
    for (int key : keys) {
      samples.forget(request.arg(key));
    }
    if (request.command() != Command.SET || request.size() < 3 || !choice.takesKey(request.arg(1))) {
      return;
    }
    if (request.size() == 3) {
      samples.offerString(request.arg(1), request.arg(2), 0);
    } else if (request.size() == 5 && request.argIs(3, "PXAT") && Numbers.isLong(request.arg(4))) {
      samples.offerString(request.arg(1), request.arg(2), Numbers.parseLong(request.arg(4)));
    }
  }

  private static boolean isServerWide(Request request) {
    return request.command() == Command.FLUSHALL || request.command() == Command.FUNCTION
        || request.command() == Command.SCRIPT;
  }

  /** Whether it changes what is taken in a way that a table cannot follow. */
  private boolean isBetweenDatabases(Request request) {
    return switch (request.command()) {
      case FLUSHDB -> choice.database().isEmpty();
      case SWAPDB -> isChosen(request, 1) || isChosen(request, 2);
      case MOVE -> isChosen(request, 2) && choice.takesKey(request.arg(1));
      case COPY -> IntStream.range(3, request.size() - 1)
          .anyMatch(at -> request.text(at).equalsIgnoreCase("db") && isChosen(request, at + 1))
          && !choice.takesDatabase(database) && choice.takesKey(request.arg(2));
      case null, default -> false;
    };
  }

  private boolean isChosen(Request request, int argument) {
    return choice.takesDatabase(Long.parseLong(request.text(argument)));
  }
}
