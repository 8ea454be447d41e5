package io.pika.node.notification.tracking;

import io.pika.core.bytes.Bytes;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of CLIENT TRACKING, with the error texts of Redis.
 *
 * @param redirect id of the client that gets the invalidations; 0: the tracking client itself
 */
public record TrackingOptions(Set<Option> flags, long redirect, List<Bytes> prefixes) {
  private static final int MAX_PREFIXES = 256;
  private static final int MAX_PREFIX_BYTES = 1024;

  /** In the order of CLIENT TRACKINGINFO. */
  public enum Option {
    BCAST, OPTIN, OPTOUT, NOLOOP
  }

  public TrackingOptions {
    flags = Set.copyOf(flags);
    prefixes = List.copyOf(prefixes);
  }

  /**
   * Parses the options of CLIENT TRACKING.
   *
   * @param exists whether a client id may be redirected to
   */
  public static TrackingOptions parse(Args args, Predicate<Long> exists) {
    Set<Option> flags = EnumSet.noneOf(Option.class);
    List<Bytes> prefixes = new ArrayList<>();
    long redirect = 0;
    while (args.hasNext()) {
      String word = args.takeUpper();
      if (word.equals("REDIRECT") && args.hasNext()) {
        require(redirect == 0, "A client can only redirect to a single other client");
        redirect = args.takeLong();
        require(exists.test(redirect), "The client ID you want redirect to does not exist");
      } else if (word.equals("PREFIX") && args.hasNext()) {
        prefixes.add(Bytes.of(args.takeBytes()));
      } else {
        flags.add(Stream.of(Option.values()).filter(option -> option.name().equals(word)).findAny()
            .orElseThrow(() -> new RefusalException(Reply.SYNTAX_ERROR)));
      }
    }
    return new TrackingOptions(flags, redirect, prefixes);
  }

  public boolean has(Option option) {
    return flags.contains(option);
  }

  /**
   * Validates these options and adds the prefixes in force.
   *
   * @param current null if tracking is off
   */
  public TrackingOptions appliedTo(@Nullable TrackingOptions current) {
    boolean broadcast = has(Option.BCAST);
    boolean in = has(Option.OPTIN);
    boolean out = has(Option.OPTOUT);
    String noSwitch = "You can't switch %s before disabling tracking for this client, and then re-enabling it with a different mode.";
    require(broadcast || prefixes.isEmpty(), "PREFIX option requires BCAST mode to be enabled");
    require(current == null || current.has(Option.BCAST) == broadcast,
        noSwitch.formatted("BCAST mode on/off"));
    require(!(broadcast && (in || out)), "OPTIN and OPTOUT are not compatible with BCAST");
    require(!(in && out), "You can't specify both OPTIN mode and OPTOUT mode");
    require(current == null || !((in && current.has(Option.OPTOUT)) || (out && current.has(Option.OPTIN))),
        noSwitch.formatted("OPTIN/OPTOUT mode"));
    List<Bytes> existing = current == null ? List.of() : current.prefixes;
    require(
        existing.size() + prefixes.size() <= MAX_PREFIXES
            && prefixes.stream().allMatch(prefix -> prefix.size() <= MAX_PREFIX_BYTES),
        "a client can track at most " + MAX_PREFIXES + " prefixes of up to " + MAX_PREFIX_BYTES + " bytes");
    for (int i = 0; i < prefixes.size(); i++) {
      refuseOverlap(prefixes.get(i), existing, "an existing");
      refuseOverlap(prefixes.get(i), prefixes.subList(i + 1, prefixes.size()), "another provided");
    }
    Set<Bytes> all = new TreeSet<>(existing);
    all.addAll(broadcast && prefixes.isEmpty() ? List.of(Bytes.EMPTY) : prefixes);
    return new TrackingOptions(flags, redirect, List.copyOf(all));
  }

  /** For applied options: their prefixes are sorted, and only the empty one can overlap another. */
  boolean broadcasts(Bytes key) {
    int found = Collections.binarySearch(prefixes, key);
    int floor = found >= 0 ? found : -found - 2;
    return floor >= 0 && (prefixes.getFirst().size() == 0 || startsWith(key, prefixes.get(floor)));
  }

  private static void refuseOverlap(Bytes prefix, List<Bytes> others, String which) {
    for (Bytes other : others) {
      if (startsWith(prefix, other) || startsWith(other, prefix)) {
        throw new RefusalException(
            "ERR Prefix '" + prefix.utf8() + "' overlaps with " + which + " prefix '" + other.utf8()
                + "'. Prefixes for a single client must not overlap.");
      }
    }
  }

  private static boolean startsWith(Bytes key, Bytes prefix) {
    return key.size() >= prefix.size()
        && Arrays.equals(key.array(), 0, prefix.size(), prefix.array(), 0, prefix.size());
  }

  private static void require(boolean condition, String error) {
    if (!condition) {
      throw new RefusalException("ERR " + error);
    }
  }
}
