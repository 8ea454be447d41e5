package io.pika.core.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a table does at its storage quota, by the names of Redis's {@code maxmemory-policy}. */
public enum EvictionPolicy {
  VOLATILE_LRU, VOLATILE_LFU, VOLATILE_RANDOM, VOLATILE_TTL, ALLKEYS_LRU, ALLKEYS_LFU, ALLKEYS_RANDOM,
  NOEVICTION;

  /** The name of its {@link TableSetting}. */
  public static final String SETTING = "maxmemory-policy";

  public static Optional<EvictionPolicy> of(String word) {
    return Arrays.stream(values()).filter(policy -> policy.word().equalsIgnoreCase(word)).findFirst();
  }

  /** All names, for messages. */
  public static String words() {
    return Arrays.stream(values()).map(EvictionPolicy::word).collect(Collectors.joining(", "));
  }

  /** The policy in a stored setting. */
  public static EvictionPolicy stored(@Nullable Attachment setting) {
    return TableSetting.decode(setting).flatMap(EvictionPolicy::of).orElse(NOEVICTION);
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public boolean evicts() {
    return this != NOEVICTION;
  }

  /** Whether keys without a TTL may go too. */
  public boolean coversAllKeys() {
    return this == ALLKEYS_LRU || this == ALLKEYS_LFU || this == ALLKEYS_RANDOM;
  }

  public boolean isLfu() { return this == VOLATILE_LFU || this == ALLKEYS_LFU; }

  public boolean isLru() { return this == VOLATILE_LRU || this == ALLKEYS_LRU; }
}
