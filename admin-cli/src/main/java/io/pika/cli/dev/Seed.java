package io.pika.cli.dev;

import io.pika.cli.local.LocalTrouble;
import io.pika.cli.redis.RedisAddress;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Screen;
import io.pika.cli.source.FileImport;
import io.pika.cli.source.ImportOptions;
import io.pika.cli.source.ImportResult;
import io.pika.cli.source.ImportTrouble;
import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.OnRefusal;
import io.pika.cli.transfer.Tally;
import io.pika.core.model.Tenant;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Imports each database of a file into the database of the same number. A fixture that loads only in part is a failure.
 *
 * @param state where an import may write its checkpoints
 */
record Seed(Path file, Path state, Screen screen) {
  private static final int CONNECTIONS = 2;
  private static final int VERIFIED_KEYS = 100;

  void load(RedisAddress tenant) throws IOException, LocalTrouble {
    Tally first = load(tenant, 0);
    long keys = first.keys();
    long commands = first.commands();
    for (long database : first.otherDatabasesWithData()) {
      if (database >= Tenant.DATABASES) {
        throw failure("it has data in database " + database + ", and the last one here is 15", List.of());
      }
      Tally next = load(tenant, database);
      keys += next.keys();
      commands += next.commands();
    }
    screen.hint("loaded " + Cells.count(keys, "keys")
        + (commands == 0 ? "" : " and " + Cells.count(commands, "logged commands")) + " from " + file);
  }

  private Tally load(RedisAddress tenant, long database) throws IOException, LocalTrouble {
    Files.deleteIfExists(state);
    ImportOptions options = new ImportOptions(file.toAbsolutePath().toString(),
        tenant.withDatabase(Long.toString(database)), new Choice(OptionalLong.of(database), null),
        Optional.empty(), false, CONNECTIONS, state, VERIFIED_KEYS, 0, false);
    ImportResult result;
    try {
      result = new FileImport(options, new Tally(OnRefusal.STOP), new Meter(), new DeferredExpiry())
          .run(InputStream.nullInputStream());
    } catch (IOException | ImportTrouble trouble) {
      throw failure(String.valueOf(trouble.getMessage()), List.of());
    }
    if (!result.isGood()) {
      List<String> details = new ArrayList<>(result.tally().losses());
      result.tally().mismatches().forEach(each -> details.add(each.describe()));
      result.different().forEach(each -> details.add(each.key() + ": " + each.reason()));
      throw failure("database " + database + " is incomplete", details);
    }
    result.tally().notes().forEach(screen::hint);
    return result.tally();
  }

  private LocalTrouble failure(String cause, List<String> details) {
    return new LocalTrouble("cannot load " + file + ": " + cause, details);
  }
}
