package io.pika.cli.source;

import io.pika.cli.transfer.Choice;
import io.pika.cli.transfer.KeyFeed;
import io.pika.cli.transfer.KeyTaker;
import io.pika.cli.transfer.Meter;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.Samples;
import io.pika.cli.transfer.Tally;
import io.pika.cli.transfer.ValueTaker;
import io.pika.proxy.rdb.IgnoredValue;
import io.pika.proxy.rdb.RdbEntry;
import io.pika.proxy.rdb.RdbEntry.Aux;
import io.pika.proxy.rdb.RdbEntry.Key;
import io.pika.proxy.rdb.RdbEntry.Library;
import io.pika.proxy.rdb.RdbEntry.Sizes;
import io.pika.proxy.rdb.RdbFile;
import io.pika.proxy.rdb.RdbType;
import io.pika.proxy.rdb.RdbType.Kind;
import java.io.IOException;
import java.util.Set;

/** Gives the keys of an RDB file to a taker. */
final class RdbSource implements RdbFile.ModuleListener {
  static final Set<RdbType> EXPIRING_HASHES = Set.of(RdbType.HASH_METADATA, RdbType.HASH_LISTPACK_EX,
      RdbType.HASH_VALKEY);

  private final ImportRun run;
  private final Choice choice;
  private final KeyTaker taker;
  private final Samples samples;
  private final Tally tally;
  private final Meter meter;

  RdbSource(ImportRun run) {
    this.run = run;
    this.choice = run.options().choice();
    this.taker = run.keys();
    this.samples = run.samples();
    this.tally = run.tally();
    this.meter = run.meter();
  }

  /** Returns when the file has ended, its checksum is right, and everything is where it belongs. */
  void read(RdbFile file) throws IOException {
    file.skipModules(this);
    while (true) {
      // From before the end, who goes on finds the end.
      Place before = new Place.InRdb(file.position());
      RdbEntry entry = file.next();
      switch (entry) {
        case null -> {
          taker.end(before);
          if (!file.wasChecksummed()) {
            tally.note("the snapshot has no checksum, so damage within its values cannot be noticed");
          }
          return;
        }
        case Key key ->
          readKey(file, new Key(key.database(), key.name(), key.type(), run.deadline(key.expireAtMs())));
        case Library(byte[] code) -> taker.library(code);
        case Aux _,Sizes _ -> {
          continue;
        }
      }
      meter.bytes(file.offset());
      taker.reached(new Place.InRdb(file.position()));
    }
  }

  private void readKey(RdbFile file, Key key) throws IOException {
    if (!isWanted(key)) {
      file.value(new IgnoredValue());
      return;
    }
    if (key.expireAtMs() != 0 || EXPIRING_HASHES.contains(key.type())) {
      run.countExpiringKey();
    }
    Kind kind = key.type().kind();
    ValueTaker value = samples.watch(taker.key(key.name(), kind, key.expireAtMs()), key.name(), kind,
        key.expireAtMs());
    file.keepValue(KeyFeed.WHOLE_BYTES);
    file.value(value);
    run.endValue(value, key.name(), file.keptValue(key.type()), file.takeSkipped());
  }

  @Override
  public boolean reads(RdbType type) {
    return true;
  }

  @Override
  public void key(long database, byte[] name, String moduleType) throws IOException {
    if (isChosen(database, name)) {
      run.unreadableModuleValue(moduleType, name);
    }
  }

  @Override
  public void auxiliary(String moduleType) {
    tally.skipped().add("module records outside keys", 1, moduleType);
  }

  private boolean isChosen(long database, byte[] name) {
    if (!choice.takesDatabase(database)) {
      tally.otherDatabase(database, 1);
      return false;
    }
    if (!choice.takesKey(name)) {
      tally.unmatched();
      return false;
    }
    return true;
  }

  private boolean isWanted(Key key) {
    if (!isChosen(key.database(), key.name())) {
      return false;
    }
    if (key.expireAtMs() != 0 && key.expireAtMs() <= System.currentTimeMillis()) {
      tally.expired();
      return false;
    }
    return true;
  }
}
