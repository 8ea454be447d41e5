package io.pika.manager.rest.sso;

import io.pika.core.model.TenantNames;
import io.pika.manager.rest.http.Tokens;
import io.pika.manager.state.access.AccountRecord;
import java.util.Comparator;
import java.util.List;

/**
 * The accounts of one person, named {@code sso-NAME-HASH}. People can often choose their own name, so only the hash of their id identifies
 * them.
 */
record ExternalAccounts(IdentityProvider.Person person) {
  private static final String PREFIX = "sso-";
  private static final int NAME_CHARS = 40;
  private static final int ID_CHARS = 16;

  /** The name of an account that is created now, without its tenant. */
  String newName() {
    String name = person.name().replaceAll("[^A-Za-z0-9_.-]", "_");
    return PREFIX + name.substring(0, Math.min(name.length(), NAME_CHARS)) + suffix();
  }

  /** The qualified name of the account to log in to: the oldest in the tenant, or else a new one. */
  String choose(List<AccountRecord> ofTenant, String tenant) {
    return among(ofTenant).stream().findFirst().orElseGet(() -> TenantNames.qualify(tenant, newName()));
  }

  /** The qualified names of this person's accounts, the oldest first. */
  List<String> among(List<AccountRecord> accounts) {
    String suffix = suffix();
    return accounts.stream()
        .filter(account -> account.name().endsWith(suffix)
            && TenantNames.localOf(account.name()).startsWith(PREFIX))
        .sorted(Comparator.comparingLong(AccountRecord::createdAtMs)).map(AccountRecord::name).toList();
  }

  private String suffix() {
    return "-" + Tokens.hash(person.id()).substring(0, ID_CHARS);
  }
}
