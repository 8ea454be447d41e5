package io.pika.manager.state.rules;

import io.pika.core.model.TenantNames;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.Names;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Decides about accounts and logins. Whoever loses an account or its password is logged out by the same transaction. */
final class AccessChanges {
  private static final int MAX_ACCOUNTS = 1000;
  /** Of one account or token; the oldest goes. */
  private static final int MAX_LOGINS = 20;
  /** Logins that are over and go with one that begins. */
  private static final int CLEARED_AT_ONCE = 20;

  private AccessChanges() {}

  static Decision decide(StateView state, AccessRequest request, long nowMs) {
    return switch (request) {
      case AccessRequest.PutAccount put ->
        MemoryAdmission.ofTenant(state, TenantNames.tenantOf(put.name()), put(state, put, nowMs));
      case AccessRequest.SetAccountPassword set -> setPassword(state, set, nowMs);
      case AccessRequest.RemoveAccount remove -> remove(state, remove);
      case AccessRequest.BeginLogin begin -> begin(state, begin, nowMs);
      case AccessRequest.KeepLogin keep -> keep(state, keep, nowMs);
      case AccessRequest.EndLogins end -> state.access().account(end.account()) == null
          ? rejected(Refusal.notFound("account_not_found", "there is no account " + end.account(), ""))
          : new Decision.Accepted(loggedOut(state, login -> login.account().equals(end.account())), 0);
      case AccessRequest.EndLogin end -> state.access().login(end.id()) == null
          ? new Decision.Accepted(List.of(), 0)
          : new Decision.Accepted(List.of(new Change.LoginGone(end.id())), 0);
    };
  }

  private static Decision put(StateView state, AccessRequest.PutAccount put, long nowMs) {
    if (!Names.isQualifiedName(put.name())) {
      return rejected(Refusal.invalid("invalid_name", "invalid account name", Names.RULE));
    }
    AccountRecord before = state.access().account(put.name());
    if (!put.expected().allows(before == null ? 0 : before.changedAtMs())) {
      return rejected(Expected.changed("the account " + put.name()));
    }
    String hash = put.passwordHash() != null
        ? put.passwordHash()
        : before == null ? "" : before.passwordHash();
    if (hash.isEmpty()) {
      return rejected(Refusal.invalid("password_missing", "a new account needs a password", ""));
    }
    int accounts = before == null ? state.access().accountsOf(TenantNames.tenantOf(put.name())).size() : 0;
    Refusal ofTenant = Tenants.credentialRefusal(state, put.name(), "accounts", accounts);
    if (ofTenant != null) {
      return rejected(ofTenant);
    }
    if (accounts >= MAX_ACCOUNTS) {
      return rejected(new Refusal(Refusal.Kind.UNAVAILABLE, "too_many_accounts",
          "the limit of " + MAX_ACCOUNTS + " accounts is reached", "delete unused accounts"));
    }
    AccountRecord after = before == null
        ? new AccountRecord(put.name(), put.role(), hash, nowMs, nowMs)
        : before.changed(put.role(), hash, nowMs);
    List<Change> changes = new ArrayList<>(List.of(new Change.AccountPut(after)));
    if (put.passwordHash() != null) {
      changes.addAll(loggedOut(state, login -> login.account().equals(put.name())));
    }
    return new Decision.Accepted(changes, after.changedAtMs());
  }

  /** The login that it was asked for by stays. */
  private static Decision setPassword(StateView state, AccessRequest.SetAccountPassword set, long nowMs) {
    AccountRecord before = state.access().account(set.name());
    if (before == null || !before.passwordHash().equals(set.hashBefore())) {
      return rejected(Expected.changed("the account " + set.name()));
    }
    AccountRecord after = before.changed(before.role(), set.passwordHash(), nowMs);
    List<Change> changes = new ArrayList<>(List.of(new Change.AccountPut(after)));
    changes.addAll(
        loggedOut(state, login -> login.account().equals(set.name()) && !login.id().equals(set.login())));
    return new Decision.Accepted(changes, after.changedAtMs());
  }

  private static Decision remove(StateView state, AccessRequest.RemoveAccount remove) {
    AccountRecord before = state.access().account(remove.name());
    if (before == null) {
      return rejected(Refusal.notFound("account_not_found", "there is no account " + remove.name(), ""));
    }
    if (!remove.expected().allows(before.changedAtMs())) {
      return rejected(Expected.changed("the account " + remove.name()));
    }
    List<Change> changes = new ArrayList<>(List.of(new Change.AccountGone(remove.name())));
    changes.addAll(loggedOut(state, login -> login.account().equals(remove.name())));
    return new Decision.Accepted(changes, before.changedAtMs());
  }

  static List<Change> loggedOut(StateView state, Predicate<LoginRecord> who) {
    return state.access().logins().stream().filter(who).<Change>map(login -> new Change.LoginGone(login.id()))
        .toList();
  }

  /** What the password was compared with, or the token, may have changed since. */
  private static Decision begin(StateView state, AccessRequest.BeginLogin begin, long nowMs) {
    if (!isStillRight(state, begin, nowMs)) {
      return rejected(new Refusal(Refusal.Kind.UNAVAILABLE, "account_changed",
          "the account was changed during the login", "log in again"));
    }
    LoginRecord login = LoginRecord.begun(begin.id(), begin.account(), begin.token(), nowMs);
    List<Change> changes = new ArrayList<>(List.of(new Change.LoginPut(login)));
    List<LoginRecord> all = state.access().logins();
    all.stream().filter(each -> each.isOver(nowMs)).limit(CLEARED_AT_ONCE)
        .forEach(over -> changes.add(new Change.LoginGone(over.id())));
    List<LoginRecord> same = all.stream().filter(each -> each.isOfTheSame(login) && !each.isOver(nowMs))
        .sorted(Comparator.comparingLong(LoginRecord::createdAtMs).thenComparing(LoginRecord::id)).toList();
    same.stream().limit(Math.max(0, same.size() + 1 - MAX_LOGINS))
        .forEach(oldest -> changes.add(new Change.LoginGone(oldest.id())));
    if (changes.size() == 1 && all.size() >= state.budget().sessions()) {
      changes.add(new Change.LoginGone(oldestOfLargestTenant(state, all).id()));
    }
    return new Decision.Accepted(changes, 0);
  }

  /** A tenant with many sessions pushes out only its own. */
  private static LoginRecord oldestOfLargestTenant(StateView state, List<LoginRecord> all) {
    Map<String, List<LoginRecord>> byTenant = new TreeMap<>();
    for (LoginRecord login : all) {
      TokenRecord token = state.token(login.token());
      String tenant = TenantNames.tenantOf(token == null ? login.account() : token.name());
      byTenant.computeIfAbsent(tenant, _ -> new ArrayList<>()).add(login);
    }
    List<LoginRecord> most = Collections.max(byTenant.values(), Comparator.comparingInt(List::size));
    return Collections.min(most,
        Comparator.comparingLong(LoginRecord::createdAtMs).thenComparing(LoginRecord::id));
  }

  private static boolean isStillRight(StateView state, AccessRequest.BeginLogin begin, long nowMs) {
    if (begin.token() != 0) {
      TokenRecord token = state.token(begin.token());
      return token != null && !token.isExpired(nowMs);
    }
    AccountRecord account = state.access().account(begin.account());
    return account != null && account.passwordHash().equals(begin.passwordHash());
  }

  private static Decision keep(StateView state, AccessRequest.KeepLogin keep, long nowMs) {
    LoginRecord login = state.access().login(keep.id());
    return login == null || login.isOver(nowMs) || !login.isDue(nowMs)
        ? new Decision.Accepted(List.of(), 0)
        : new Decision.Accepted(List.of(new Change.LoginPut(login.used(nowMs))), 0);
  }

  private static Decision rejected(Refusal refusal) {
    return new Decision.Rejected(refusal);
  }
}
