package io.pika.manager.state.access;

/**
 * Somebody who may log in to the manager.
 *
 * @param passwordHash a slow one
 * @param changedAtMs also its version: grows with every change, whatever the clock does
 */
public record AccountRecord(String name, Role role, String passwordHash, long createdAtMs, long changedAtMs) {
  public AccountRecord changed(Role newRole, String newHash, long nowMs) {
    return new AccountRecord(name, newRole, newHash, createdAtMs, Math.max(nowMs, changedAtMs + 1));
  }
}
