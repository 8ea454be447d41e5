package io.pika.manager.state.request;

import io.pika.manager.state.access.Role;
import org.jspecify.annotations.Nullable;

/** About people who log in. */
public sealed interface AccessRequest extends Request {
  /**
   * Creates or changes an account.
   *
   * @param passwordHash null: the one that it has
   */
  record PutAccount(String name, Role role, @Nullable String passwordHash,
      Expected expected) implements AccessRequest {}

  /**
   * By somebody for themselves.
   *
   * @param hashBefore of the password that they gave as their present one
   * @param login the one that stays
   */
  record SetAccountPassword(String name, String hashBefore, String passwordHash,
      String login) implements AccessRequest {}

  record RemoveAccount(String name, Expected expected) implements AccessRequest {}

  /**
   * With an account or with a token; see {@code LoginRecord}.
   *
   * @param passwordHash that the password was compared with
   */
  record BeginLogin(String id, String account, String passwordHash, int token) implements AccessRequest {}

  /** It is in use. */
  record KeepLogin(String id) implements AccessRequest {}

  record EndLogin(String id) implements AccessRequest {}

  /** All that there are of an account. */
  record EndLogins(String account) implements AccessRequest {}
}
