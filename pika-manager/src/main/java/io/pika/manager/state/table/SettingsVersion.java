package io.pika.manager.state.table;

/** The version behind an ETag: a hash of some settings, small enough for a JSON number. */
public final class SettingsVersion {
  private SettingsVersion() {}

  public static long of(String settings) {
    long hash = 0;
    for (int i = 0; i < settings.length(); i++) {
      hash = (hash ^ settings.charAt(i)) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return (hash & Long.MAX_VALUE) % 1_000_000_000_000_000L;
  }
}
