package io.pika.node.storage.cache;

import io.pika.node.storage.format.ObjectName;
import java.util.Optional;

/**
 * The name of a standby's byte-for-byte copy of a pack or delta. It includes the standby's cluster id, so that no delete that is replicated
 * from another cluster has the same key.
 *
 * <pre>OWNER/data/NAME is copied to OWNER/copies/NAME.CLUSTER</pre>
 */
public record CopyName(String original, String cluster) {
  public static final String DIRECTORY = "copies/";

  /** Empty for a key that no standby wrote. */
  public static Optional<CopyName> parse(String key) {
    int name = key.lastIndexOf('/') + 1;
    int dot = key.lastIndexOf('.');
    return dot <= name
        ? Optional.empty()
        : Optional.of(new CopyName(ObjectName.prefixOf(key) + ObjectName.DATA + key.substring(name, dot),
            key.substring(dot + 1)));
  }

  /** The start of the keys of all copies of an object. They sort as their originals do. */
  public static String stem(String original) {
    return ObjectName.prefixOf(original) + DIRECTORY + original.substring(original.lastIndexOf('/') + 1);
  }

  public String key() {
    return stem(original) + "." + cluster;
  }
}
