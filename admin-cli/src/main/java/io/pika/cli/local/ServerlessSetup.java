package io.pika.cli.local;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code up --serverless}, as {@code cluster.json} remembers them. A null option is left to the settings files.
 *
 * @param pool the number of idle compute nodes
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ServerlessSetup(String objectStore, String s3Endpoint, int pool, @Nullable String storageCache,
    @Nullable String computeCache,
    @Nullable String walMode) {
  public static final ServerlessSetup DEFAULT = new ServerlessSetup(StoreSetup.DEFAULT.objectStore(), "", 2);
  /** The first nodes of the cluster form the WAL groups. */
  public static final int STORAGE_NODES = 3;

  public ServerlessSetup {
    Objects.requireNonNull(objectStore, "objectStore is missing");
    Objects.requireNonNull(s3Endpoint, "s3Endpoint is missing");
  }

  public ServerlessSetup(String objectStore, String s3Endpoint, int pool) {
    this(objectStore, s3Endpoint, pool, null, null, null);
  }

  public StoreSetup store() {
    return new StoreSetup(objectStore, s3Endpoint);
  }

  /** The optional settings that apply to a process. */
  Map<String, String> optionsOf(Member member) {
    return switch (member) {
      case Member.Manager _ when walMode != null -> Map.of("wal-mode", walMode);
      case Member.StorageNode _ when storageCache != null -> Map.of("storage-cache", storageCache);
      case Member.Compute _ when computeCache != null -> Map.of("compute-cache", computeCache);
      case Member.Standalone _ -> Stream.of(new Member.StorageNode(1), Member.Compute.ANY)
          .flatMap(role -> optionsOf(role).entrySet().stream())
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
      default -> Map.of();
    };
  }
}
