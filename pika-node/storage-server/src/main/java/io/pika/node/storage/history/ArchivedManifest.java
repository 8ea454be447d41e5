package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Manifest;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a manifest whose image was replaced: {@code history/WALEND-NUMBER-TIME.manifest}. None of the three values ever decreases,
 * so a listing is sorted by each of them and serves as the index of a table's history.
 */
public record ArchivedManifest(long walEnd, long number, long timeMs) {
  static final String DIRECTORY = "history/";
  private static final Pattern NAME = Pattern.compile(".*/(\\d{18})-(\\d{16})-(\\d{15})\\.manifest");

  static ArchivedManifest of(Manifest manifest) {
    return new ArchivedManifest(manifest.getWalEnd(), manifest.getNumber(), manifest.getTimeMs());
  }

  static Optional<ArchivedManifest> parse(String key) {
    Matcher name = NAME.matcher(key);
    return name.matches()
        ? Optional.of(new ArchivedManifest(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)),
            Long.parseLong(name.group(3))))
        : Optional.empty();
  }

  String key(String prefix) {
    return String.format(Locale.ROOT, "%s%s%018d-%016d-%015d.manifest", prefix, DIRECTORY, walEnd, number,
        timeMs);
  }
}
