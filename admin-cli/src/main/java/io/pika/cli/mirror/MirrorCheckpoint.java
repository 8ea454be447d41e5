package io.pika.cli.mirror;

import io.pika.cli.feed.ChangeFeed;
import io.pika.cli.feed.FeedChoice;
import io.pika.cli.source.ImportResult;
import io.pika.cli.source.ImportTrouble;
import io.pika.cli.transfer.DeferredExpiry;
import io.pika.cli.transfer.Place;
import io.pika.cli.transfer.StateFile;
import io.pika.cli.transfer.StateKeeper;
import io.pika.cli.transfer.Tally;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A mirror's state file. It records that the target's keys come from this source, and where the feeds stand. It need not say which keys
 * were copied, because a resumed mirror compares them all.
 */
final class MirrorCheckpoint {
  private final StateFile file;
  private final StateFile.State fresh;
  private final Place.@Nullable InChanges earlier;

  private MirrorCheckpoint(StateFile file, StateFile.State fresh, Place.@Nullable InChanges earlier) {
    this.file = file;
    this.fresh = fresh;
    this.earlier = earlier;
  }

  static MirrorCheckpoint load(Path path, String source, String target) throws IOException, ImportTrouble {
    StateFile file = new StateFile(path);
    StateFile.State fresh = new StateFile.State("changes of " + source, target, "", null, List.of(), false);
    StateFile.State found = file.load().orElse(fresh);
    if (found.place() == null) {
      return new MirrorCheckpoint(file, fresh, null);
    }
    if (found.source().equals(fresh.source()) && found.table().equals(target)
        && found.place() instanceof Place.InChanges place) {
      return new MirrorCheckpoint(file, fresh, place);
    }
    throw new ImportTrouble(
        path + " is the state of a transfer of " + found.source() + " into " + found.table()
            + "; delete it, or name another file with --state");
  }

  /** Where an interrupted run stood. */
  Optional<Place.InChanges> earlier() {
    return Optional.ofNullable(earlier);
  }

  List<ChangeFeed> chooseFeeds(Keyspace source, FeedChoice choice) throws IOException {
    List<ChangeFeed> feeds = new ArrayList<>();
    List<String> saved = earlier == null ? List.of() : earlier.feeds();
    for (Server server : source.servers()) {
      feeds.add(choice.choose(server.connector(), server.shard().info(), source.database(),
          saved.size() == source.servers().size() ? saved.get(feeds.size()) : ""));
    }
    return feeds;
  }

  /** Runs a mirror to its end. The file stays if the sides differ then, so that the same command can continue. */
  ImportResult run(MirrorPlan plan, List<ChangeFeed> feeds, MirrorSession session)
      throws IOException, InterruptedException {
    boolean empty = plan.target().isEmpty(plan.options().choice());
    Supplier<Place> place = () -> new Place.InChanges(feeds.stream().map(ChangeFeed::checkpoint).toList(),
        plan.keepsExtraKeys());
    ImportResult result;
    try (Mirror mirror = new Mirror(plan, feeds, session)) {
      mirror.listen();
      DeferredExpiry none = new DeferredExpiry();
      try (var _ = new StateKeeper(file, fresh.at(place.get(), List.of(), none), place, session.tally(),
          none)) {
        if (empty) {
          mirror.load();
        } else {
          mirror.adopt();
        }
        mirror.follow();
        result = mirror.finish(earlier == null || empty ? "" : "the last checkpoint");
      }
    }
    if (result.different().isEmpty() && result.tally().mismatches().isEmpty()) {
      file.delete();
    }
    return result;
  }

  /** Tells the user the method and its limits. */
  static void describe(List<ChangeFeed> feeds, Tally tally) {
    for (ChangeFeed feed : feeds) {
      tally.note("method: scan, then copy again each key reported by " + feed.method());
      feed.limits().forEach(limit -> tally.note("limit: " + limit));
    }
    tally.note("limit: keys are copied one by one, so the target is consistent only after the writers stop");
  }
}
