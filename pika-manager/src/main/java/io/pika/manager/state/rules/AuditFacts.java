package io.pika.manager.state.rules;

import io.pika.manager.state.cluster.Webhook;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Limits;
import io.pika.core.model.RegionRole;
import io.pika.core.model.Scaling;
import io.pika.core.model.StoredUser;
import io.pika.core.model.Tenant;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What people are told of a change: what it is about, and whatever is different. Of passwords only that there is one.
 *
 * @param subject empty: nothing worth telling
 */
record AuditFacts(String subject, SortedMap<String, String> before, SortedMap<String, String> after) {
  private static final AuditFacts NONE = new AuditFacts("", new TreeMap<>(), new TreeMap<>());
  private static final String PASSWORD = "password";
  private static final int MAX_CHARS = 500;

  /** Whether it is the first that tells of a difference. */
  boolean isMoreThan(SortedMap<String, String> knownBefore, SortedMap<String, String> knownAfter) {
    return !subject.isEmpty() && !(before.isEmpty() && after.isEmpty()) && knownBefore.isEmpty()
        && knownAfter.isEmpty();
  }

  static AuditFacts of(StateView state, Change change) {
    return switch (change) {
      case Change.TablePut put ->
        difference("table " + put.table().name(), facts(state.table(put.table().id())),
            facts(put.table()));
      case Change.TableGone gone -> {
        TableRecord table = state.table(gone.id());
        yield table == null
            ? NONE
            : difference("table " + table.name(), facts(table), facts((TableRecord) null));
      }
      case Change.AttachmentPut put -> attached(state, put.key(), put.attachment());
      case Change.AttachmentGone gone -> attached(state, gone.key(), null);
      case Change.NodePut put -> difference("node " + put.node().id(), facts(state.node(put.node().id())),
          facts(put.node()));
      case Change.NodeGone gone -> difference("node " + gone.id(), facts(state.node(gone.id())),
          facts((NodeRecord) null));
      case Change.JobPut put ->
        new AuditFacts(put.job().kind().runsTask() ? "table " + put.job().name() : "", new TreeMap<>(),
            new TreeMap<>(Map.of("job", Long.toString(put.job().id()))));
      case Change.TokenPut put ->
        difference("token " + put.token().name(), new TreeMap<>(), facts(put.token()));
      case Change.TokenGone gone -> {
        TokenRecord token = state.token(gone.id());
        yield token == null ? NONE : difference("token " + token.name(), facts(token), new TreeMap<>());
      }
      case Change.TenantPut put ->
        difference("tenant " + put.tenant().name(), facts(state.tenant(put.id())), facts(put.tenant()));
      case Change.TenantGone gone -> NONE;
      case Change.OfAccess about -> of(state, about);
      case Change.JobGone gone -> NONE;
      case Change.ClusterPut put when !put.cluster().webhooks().equals(state.cluster().webhooks()) ->
        difference("webhooks", webhookFacts(state.cluster().webhooks()),
            webhookFacts(put.cluster().webhooks()));
      case Change.ClusterPut put -> put.cluster().rollout().equals(state.cluster().rollout())
          ? defaultCompute(state.cluster().defaultCompute(), put.cluster().defaultCompute())
          : difference("revisions", facts(state.cluster().rollout()), facts(put.cluster().rollout()));
      case Change.ConfigPut put -> difference("cluster", facts(state.config()), facts(put.config()));
      case Change.CountersPut put -> NONE;
    };
  }

  private static SortedMap<String, String> webhookFacts(List<Webhook> webhooks) {
    SortedMap<String, String> facts = new TreeMap<>();
    webhooks.forEach(each -> facts.put("webhook " + each.name(),
        each.origin() + ", " + word(each.format())
            + (each.tenant() == Webhook.ALL ? "" : ", tenant " + each.tenant())));
    return facts;
  }

  private static AuditFacts defaultCompute(ComputeClass before, ComputeClass after) {
    return before == after
        ? NONE
        : difference("tenant " + Tenant.DEFAULT.name(), new TreeMap<>(Map.of("compute", before.word())),
            new TreeMap<>(Map.of("compute", after.word())));
  }

  private static void putCompute(Map<String, String> facts, ComputePolicy policy) {
    if (policy.setting() != ComputeClass.DEDICATED) {
      facts.put("compute", policy.setting().word());
    }
  }

  private static AuditFacts of(StateView state, Change.OfAccess change) {
    return switch (change) {
      case Change.AccountPut put -> difference("account " + put.account().name(),
          facts(state.access().account(put.account().name())), facts(put.account()));
      case Change.AccountGone gone -> difference("account " + gone.name(),
          facts(state.access().account(gone.name())), new TreeMap<>());
      case Change.LoginPut put -> new AuditFacts(who(state, put.login()), new TreeMap<>(), new TreeMap<>());
      case Change.LoginGone gone -> {
        LoginRecord login = state.access().login(gone.id());
        yield login == null ? NONE : new AuditFacts(who(state, login), new TreeMap<>(), new TreeMap<>());
      }
      case Change.AuditPut put -> NONE;
      case Change.AuditGone gone -> NONE;
    };
  }

  private static String who(StateView state, LoginRecord login) {
    TokenRecord token = state.token(login.token());
    return token == null ? "account " + login.account() : "token " + token.name();
  }

  private static AuditFacts difference(String subject, SortedMap<String, String> before,
      SortedMap<String, String> after) {
    boolean newPassword = !before.getOrDefault(PASSWORD, "").isEmpty()
        && !after.getOrDefault(PASSWORD, "").isEmpty();
    SortedMap<String, String> was = new TreeMap<>(before);
    SortedMap<String, String> is = new TreeMap<>(after);
    was.entrySet().removeIf(each -> each.getValue().equals(after.get(each.getKey())));
    is.entrySet().removeIf(each -> each.getValue().equals(before.get(each.getKey())));
    was.computeIfPresent(PASSWORD, (name, hash) -> hash.isEmpty() ? "none" : "set");
    is.computeIfPresent(PASSWORD, (name, hash) -> hash.isEmpty() ? "none" : newPassword ? "another" : "set");
    return new AuditFacts(subject, was, is);
  }

  private static SortedMap<String, String> facts(@Nullable TableRecord table) {
    SortedMap<String, String> facts = new TreeMap<>();
    if (table != null) {
      facts.put("name", table.name());
      facts.put("slots", Integer.toString(table.slots()));
      facts.put("state", word(table.state()));
      facts.put("blocked", Boolean.toString(table.blocked()));
      facts.put("crossSlot", word(table.crossSlot()));
      facts.put("replicas", Integer.toString(table.replication().replicas()));
      facts.put("acks", table.replication().acks().majority()
          ? "majority"
          : Integer.toString(table.replication().acks().followers()));
      facts.put(PASSWORD, table.passwordHash());
      putLimits(facts, table.limits());
      if (table.isServerless()) {
        facts.put("serverless", word(table.asServerless().phase()));
        facts.put("suspendAfterMs", Long.toString(table.asServerless().suspendAfterMs()));
        facts.put("readConsistency", table.details().readConsistency().word());
        facts.put("retentionMs", Long.toString(table.asServerless().retentionMs()));
        putCompute(facts, table.details().compute());
        Scaling scaling = table.asServerless().scaling();
        if (!scaling.max().equals(ComputeSize.DEFAULT)) {
          facts.put("units", scaling.min().halfUnits() / 2.0 + "-" + scaling.max().halfUnits() / 2.0);
          facts.put("readers", scaling.min().readers() + "-" + scaling.max().readers());
          facts.put("writers", scaling.min().writers() + "-" + scaling.max().writers());
        }
      }
      Lineage lineage = table.details().lineage();
      if (lineage != null) {
        facts.put("source", lineage.sourceName()
            + (lineage.atMs() == 0 ? "" : " at " + Instant.ofEpochMilli(lineage.atMs())));
      }
    }
    return facts;
  }

  private static SortedMap<String, String> facts(@Nullable TenantRecord tenant) {
    SortedMap<String, String> facts = new TreeMap<>();
    if (tenant != null) {
      facts.put("state", tenant.deleting() ? "deleting" : "active");
      facts.put(PASSWORD, tenant.tenant().passwordHash());
      facts.put("allowList", tenant.tenant().allowList().toString());
      putLimits(facts, tenant.limits());
      putCompute(facts, tenant.compute());
      if (tenant.tenant().sharedDatabases()) {
        facts.put("databases", "shared");
      }
      TenantBounds bounds = tenant.bounds();
      if (!bounds.equals(TenantBounds.NONE)) {
        facts.put("selfService",
            "cents " + bounds.spendLimitCents() + ", units " + bounds.size().halfUnits() / 2.0
                + ", readers " + bounds.size().readers() + ", writers " + bounds.size().writers());
      }
    }
    return facts;
  }

  private static SortedMap<String, String> facts(@Nullable NodeRecord node) {
    SortedMap<String, String> facts = new TreeMap<>();
    if (node != null) {
      facts.put("host", node.info().host());
      facts.put("leaving", Boolean.toString(node.leaving()));
    }
    return facts;
  }

  private static SortedMap<String, String> facts(ClusterConfig config) {
    SortedMap<String, String> facts = new TreeMap<>(
        Map.of("featureLevel", Integer.toString(config.featureLevel()), "region", config.regions().local()));
    facts.put("objectStore", config.objectStoreId());
    if (!config.role().equals(RegionRole.NONE)) {
      facts.put("regionRole", (config.role().kind().word() + " " + config.role().source()).strip());
    }
    config.regions().remotes().forEach(
        (name, remote) -> facts.put("region " + name, remote.gateways() + (remote.tls() ? " over TLS" : "")));
    config.regions().homes().forEach((pattern, region) -> facts.put("home of " + pattern, region));
    config.walGroups().stream().filter(group -> group.recovery().isRunning())
        .forEach(group -> facts.put("WAL group " + group.id(),
            "recovering from node " + group.recovery().survivor()));
    return facts;
  }

  private static SortedMap<String, String> facts(Rollout rollout) {
    SortedMap<String, String> facts = new TreeMap<>();
    rollout.revisions().forEach(revision -> facts.put("revision " + revision.name(), revision.image()));
    rollout.rules().forEach(rule -> facts.put(rule.revision() + " for tenants " + rule.tenantPrefix() + "*"
        + (rule.region().isEmpty() ? "" : " in " + rule.region()), rule.percent() + "%"));
    return facts;
  }

  private static SortedMap<String, String> facts(TokenRecord token) {
    SortedMap<String, String> facts = new TreeMap<>();
    facts.put("id", Integer.toString(token.id()));
    facts.put("role", word(token.role()));
    facts.put("expiresAt",
        token.expiresAtMs() == 0 ? "never" : Instant.ofEpochMilli(token.expiresAtMs()).toString());
    return facts;
  }

  private static SortedMap<String, String> facts(@Nullable AccountRecord account) {
    SortedMap<String, String> facts = new TreeMap<>();
    if (account != null) {
      facts.put("role", word(account.role()));
      facts.put(PASSWORD, account.passwordHash());
    }
    return facts;
  }

  private static void putLimits(Map<String, String> facts, Limits limits) {
    limits.byName().entrySet().stream().filter(limit -> limit.getValue() != 0)
        .forEach(limit -> facts.put(limit.getKey(), limit.getValue().toString()));
  }

  /** By its name, because one change may be of several. */
  private static AuditFacts attached(StateView state, AttachmentKey key, @Nullable Attachment after) {
    Attachment before = state.attachments(key.table(), key.kind()).get(key);
    SortedMap<String, String> was = new TreeMap<>();
    SortedMap<String, String> is = new TreeMap<>();
    if (before != null) {
      was.put(key.name(), text(key.kind(), before, List.of()));
    }
    if (after != null) {
      is.put(key.name(), text(key.kind(), after, before == null ? List.of() : passwords(key.kind(), before)));
    }
    return new AuditFacts(key.kind().word() + " " + key.name() + " of " + holder(state, key.table()), was,
        is);
  }

  private static String holder(StateView state, int id) {
    TenantRecord tenant = Tenant.isServerScope(id) ? state.tenant(Tenant.ofServerScope(id)) : null;
    TableRecord table = state.table(id);
    return tenant != null
        ? "tenant " + tenant.name()
        : "table " + (table == null ? Integer.toString(id) : table.name());
  }

  private static List<String> passwords(AttachmentKind kind, Attachment attachment) {
    StoredUser user = user(kind, attachment);
    return user == null ? List.of() : user.passwordHashes();
  }

  /** Null: it is none, or written so that only a newer version can read it. Nodes send what they like. */
  private static @Nullable StoredUser user(AttachmentKind kind, Attachment attachment) {
    try {
      return kind == AttachmentKind.USER ? StoredUser.decode(attachment.content()) : null;
    } catch (IllegalArgumentException unreadable) {
      return null;
    }
  }

  private static String text(AttachmentKind kind, Attachment attachment, List<String> passwordsBefore) {
    StoredUser user = user(kind, attachment);
    if (user == null) {
      return attachment.content().size() + " bytes";
    }
    String rules = user.rules().stream().map(rule -> rule.utf8()).collect(Collectors.joining(" "));
    String text = (user.enabled() ? "on" : "off") + (user.anyPassword() ? " any password" : "")
        + (passwordsBefore.isEmpty() || user.passwordHashes().equals(passwordsBefore)
            ? ""
            : " other passwords")
        + " " + rules;
    return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS) + "...";
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
