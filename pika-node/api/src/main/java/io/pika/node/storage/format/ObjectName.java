package io.pika.node.storage.format;

import io.pika.core.model.Serverless;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an object below its table's prefix.
 *
 * <pre>
 * manifests/NUMBER.manifest
 * data/NUMBER-gGENERATION-RANDOM.delta
 * data/NUMBER-gGENERATION-RANDOM.pack
 * </pre>
 *
 * A manifest's name has no generation, because all servers must compete for the same name.
 *
 * @param number of a manifest; for data, of the first manifest that may declare it garbage
 */
public record ObjectName(String key, long number) {
  public static final String MANIFESTS = "manifests/";
  public static final String DATA = "data/";
  private static final Pattern NAME = Pattern
      .compile("manifests/(\\d{16})\\.manifest|data/(\\d{16})-g\\d+-[0-9a-f]{16}\\.(?:delta|pack)");

  /** Empty for an object that no storage server wrote. */
  public static Optional<ObjectName> parse(String prefix, String key) {
    Matcher name = NAME.matcher(key.substring(prefix.length()));
    if (!name.matches()) {
      return Optional.empty();
    }
    boolean isManifest = name.group(1) != null;
    return Optional.of(new ObjectName(key, Long.parseLong(name.group(isManifest ? 1 : 2))));
  }

  /** The prefix of the table that owns an object. Every object is one directory below it. */
  public static String prefixOf(String key) {
    return key.substring(0, key.lastIndexOf('/', key.lastIndexOf('/') - 1) + 1);
  }

  public static String manifest(String prefix, long number) {
    return String.format(Locale.ROOT, "%smanifests/%016d.manifest", prefix, number);
  }

  /** Sorts after all data with a lower number, and before the rest. */
  public static String dataFrom(String prefix, long number) {
    return String.format(Locale.ROOT, "%sdata/%016d", prefix, number);
  }

  public static String newDelta(Serverless.Storage storage, long number) {
    return unique(storage, number) + ".delta";
  }

  public static String newPack(Serverless.Storage storage, long number) {
    return unique(storage, number) + ".pack";
  }

  private static String unique(Serverless.Storage storage, long number) {
    return String.format(Locale.ROOT, "%sdata/%016d-g%d-%016x", storage.prefix(), number,
        storage.generation(),
        UUID.randomUUID().getLeastSignificantBits());
  }
}
