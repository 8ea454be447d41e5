package io.pika.manager.state;

/**
 * Which version of something a change was made for, so that nobody undoes unseen what somebody else has just done.
 *
 * @param version 0: there is none yet
 */
public record Expected(boolean any, long version) {
  /** Whatever there is. */
  public static final Expected ANY = new Expected(true, 0);
  public static final String CHANGED = "changed_meanwhile";

  public static Expected version(long version) {
    return new Expected(false, version);
  }

  public boolean allows(long now) {
    return any || version == now;
  }

  static Refusal changed(String what) {
    return new Refusal(Refusal.Kind.OUTDATED, CHANGED, what + " has changed since you looked",
        "look at what there is now and try again");
  }

  /** A version that is a hash of some settings, small enough for a JSON number. */
  public static long versionOf(String settings) {
    long hash = 0;
    for (int i = 0; i < settings.length(); i++) {
      hash = (hash ^ settings.charAt(i)) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return (hash & Long.MAX_VALUE) % 1_000_000_000_000_000L;
  }
}
