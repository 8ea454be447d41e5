package io.pika.manager.state.request;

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

  public static Refusal changed(String what) {
    return new Refusal(Refusal.Kind.OUTDATED, CHANGED, what + " has changed since you read it",
        "read the current version and try again");
  }
}
