package io.pika.manager.state.rules;

import java.util.Comparator;
import io.pika.manager.state.cluster.Webhook;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Regions;
import io.pika.core.model.Tenant;
import io.pika.manager.state.Change;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.DeploymentRequest;
import io.pika.manager.state.request.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides a {@link DeploymentRequest}. The limits keep each record within one transaction of the metadata store. */
final class DeploymentChanges {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");
  private static final Pattern TENANT_PREFIX = Pattern.compile("[a-z0-9-]{0,63}");
  private static final Pattern IMAGE = Pattern.compile("[\\w./:@-]{0,400}");
  private static final int MAX_REVISIONS = 16;
  private static final int MAX_RULES = 64;
  private static final int MAX_REGIONS = 32;
  private static final int MAX_GATEWAYS = 16;
  private static final int MAX_HOMES = 4096;
  private static final int MAX_WEBHOOKS = 100;

  private final StateView state;
  private final Rollout rollout;
  private final Regions regions;

  DeploymentChanges(StateView state) {
    this.state = state;
    this.rollout = state.cluster().rollout();
    this.regions = state.config().regions();
  }

  Decision decide(DeploymentRequest request) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return new Decision.Rejected(FeatureLevels.notFinalized("revisions and regions"));
    }
    return switch (request) {
      case DeploymentRequest.AddRevision add -> addRevision(add.revision());
      case DeploymentRequest.RemoveRevision remove -> removeRevision(remove.name());
      case DeploymentRequest.RollOut out -> rollOut(out.rule());
      case DeploymentRequest.RollBack back -> rollout.find(back.revision()).isEmpty()
          ? notFound("revision")
          : put(rollout.withoutRulesOf(back.revision()));
      case DeploymentRequest.NameRegion name -> nameRegion(name.name());
      case DeploymentRequest.PutRegion put -> putRegion(put.name(), put.remote());
      case DeploymentRequest.RemoveRegion remove -> removeRegion(remove.name());
      case DeploymentRequest.SetHomeRegion home -> setHome(home.pattern(), home.region());
      case DeploymentRequest.RecordObjectStore first -> state.config().objectStoreId().isEmpty()
          ? put(state.config().withObjectStore(first.id()))
          : put(state.config());
      case DeploymentRequest.AcceptObjectStore accepted -> acceptObjectStore(accepted.id());
      case DeploymentRequest.PutWebhook put -> putWebhook(put.webhook());
      case DeploymentRequest.RemoveWebhook remove -> state.cluster().webhook(remove.name()).isEmpty()
          ? notFound("webhook")
          : putWebhooks(otherWebhooks(remove.name()));
      case DeploymentRequest.SetRegionRole set -> RegionRoles.set(state, set.role());
    };
  }

  /** A new key epoch makes nodes fetch their keys again, and copy them to the new store before they use them. */
  private Decision acceptObjectStore(String id) {
    ClusterConfig next = state.config().withObjectStore(id);
    return put(next.keyEpoch() == 0 || next.equals(state.config()) ? next : next.withNextKeyEpoch());
  }

  private Decision put(ClusterConfig next) {
    return new Decision.Accepted(
        next.equals(state.config()) ? List.of() : List.of(new Change.ConfigPut(next)), 0);
  }

  private Decision putWebhook(Webhook wanted) {
    if (state.config().featureLevel() < FeatureLevel.LARGE_TABLES) {
      return conflict("upgrade_not_finalized", "webhooks need feature level " + FeatureLevel.LARGE_TABLES,
          "upgrade every manager and node, then run ./pika upgrade finalize");
    }
    if (!NAME.matcher(wanted.name()).matches()) {
      return invalidName("webhook");
    }
    String secret = state.cluster().webhook(wanted.name()).orElse(wanted).secret();
    return putWebhooks(Stream.concat(otherWebhooks(wanted.name()),
        Stream.of(new Webhook(wanted.name(), wanted.url(), wanted.format(), wanted.tenant(), secret))));
  }

  private Stream<Webhook> otherWebhooks(String name) {
    return state.cluster().webhooks().stream().filter(each -> !each.name().equals(name));
  }

  private Decision putWebhooks(Stream<Webhook> webhooks) {
    List<Webhook> next = webhooks.sorted(Comparator.comparing(Webhook::name)).toList();
    if (next.size() > MAX_WEBHOOKS) {
      return conflict("too_many", "the limit is " + MAX_WEBHOOKS + " webhooks",
          "a webhook without a tenant gets the alerts of all tenants, each with its name");
    }
    return new Decision.Accepted(
        next.equals(state.cluster().webhooks())
            ? List.of()
            : List.of(new Change.ClusterPut(state.cluster().withWebhooks(next))),
        0);
  }

  private Decision addRevision(Rollout.Revision revision) {
    if (!NAME.matcher(revision.name()).matches()) {
      return invalidName("revision");
    }
    if (!IMAGE.matcher(revision.image()).matches()) {
      return invalid("image is not a container image reference");
    }
    Optional<Rollout.Revision> existing = rollout.find(revision.name());
    if (existing.isPresent()) {
      return existing.get().equals(revision)
          ? put(rollout)
          : conflict("revision_exists", "revision " + revision.name() + " has another image",
              "add a new revision");
    }
    return put(new Rollout(Stream.concat(rollout.revisions().stream(), Stream.of(revision)).toList(),
        rollout.rules()));
  }

  private Decision removeRevision(String name) {
    if (rollout.find(name).isEmpty()) {
      return notFound("revision");
    }
    if (name.equals(Rollout.BASE)) {
      return invalid("the base revision cannot be removed");
    }
    if (rollout.reachable(regions.local()).contains(name)
        || state.nodes().stream().anyMatch(
            node -> Revisions.of(node).equals(name) && !state.tablesOfCompute(node.id()).isEmpty())) {
      return conflict("revision_in_use", "revision " + name + " is in use",
          "roll it back or roll out another, and wait until its tables have moved");
    }
    return put(new Rollout(rollout.revisions().stream().filter(each -> !each.name().equals(name)).toList(),
        rollout.withoutRulesOf(name).rules()));
  }

  private Decision rollOut(Rollout.Rule rule) {
    if (rollout.find(rule.revision()).isEmpty()) {
      return notFound("revision");
    }
    if (rule.percent() > 0 && !rule.region().isEmpty() && !isRegion(rule.region())) {
      return notFound("region");
    }
    return TENANT_PREFIX.matcher(rule.tenantPrefix()).matches()
        ? put(rollout.with(rule))
        : invalid("a tenant prefix may contain only lowercase letters, digits and hyphens");
  }

  private Decision nameRegion(String name) {
    if (!NAME.matcher(name).matches()) {
      return invalidName("region");
    }
    if (regions.remotes().containsKey(name)) {
      return conflict("region_exists", name + " is the name of another region", "");
    }
    if (!name.equals(regions.local()) && !regions.local().isEmpty() && isReferenced(regions.local())) {
      return inUse(regions.local());
    }
    return put(new Regions(name, regions.remotes(), regions.homes()));
  }

  private Decision putRegion(String name, Regions.Remote remote) {
    if (!NAME.matcher(name).matches()) {
      return invalidName("region");
    }
    if (name.equals(regions.local())) {
      return conflict("region_exists", name + " is this cluster's own region", "");
    }
    if (remote.gateways().isEmpty() || remote.gateways().size() > MAX_GATEWAYS) {
      return invalid("a region needs 1 to " + MAX_GATEWAYS + " gateways");
    }
    Map<String, Regions.Remote> remotes = new TreeMap<>(regions.remotes());
    remotes.put(name, remote);
    return put(new Regions(regions.local(), remotes, regions.homes()));
  }

  private Decision removeRegion(String name) {
    Map<String, Regions.Remote> remotes = new TreeMap<>(regions.remotes());
    if (remotes.remove(name) == null) {
      return notFound("region");
    }
    return isReferenced(name) ? inUse(name) : put(new Regions(regions.local(), remotes, regions.homes()));
  }

  private Decision setHome(String pattern, String region) {
    if (pattern.isEmpty() || pattern.equals(Tenant.DEFAULT.name())
        || !TENANT_PREFIX.matcher(pattern.replaceFirst("\\*\\z", "")).matches()) {
      return invalid("give the name of a tenant other than default, or a prefix followed by *");
    }
    Map<String, String> homes = new TreeMap<>(regions.homes());
    if (region.isEmpty()) {
      homes.remove(pattern);
    } else if (isRegion(region)) {
      homes.put(pattern, region);
    } else {
      return notFound("region");
    }
    return put(new Regions(regions.local(), regions.remotes(), homes));
  }

  private boolean isRegion(String name) {
    return name.equals(regions.local()) || regions.remotes().containsKey(name);
  }

  private boolean isReferenced(String region) {
    return regions.homes().containsValue(region)
        || rollout.rules().stream().anyMatch(rule -> rule.region().equals(region));
  }

  private Decision put(Rollout next) {
    if (next.revisions().size() > MAX_REVISIONS || next.rules().size() > MAX_RULES) {
      return conflict("too_many",
          "the limits are " + MAX_REVISIONS + " revisions and " + MAX_RULES + " rules",
          "remove old revisions");
    }
    return new Decision.Accepted(
        next.equals(rollout) ? List.of() : List.of(new Change.ClusterPut(state.cluster().with(next))), 0);
  }

  private Decision put(Regions next) {
    if (next.remotes().size() > MAX_REGIONS || next.homes().size() > MAX_HOMES) {
      return conflict("too_many",
          "the limits are " + MAX_REGIONS + " regions and " + MAX_HOMES + " map entries",
          "map tenants by prefix");
    }
    return put(state.config().with(next));
  }

  private static Decision inUse(String region) {
    return conflict("region_in_use", "tenants or rollout rules refer to region " + region,
        "change them first");
  }

  private static Decision notFound(String kind) {
    return new Decision.Rejected(
        Refusal.notFound(kind + "_not_found", "there is no such " + kind, "see ./pika " + kind + " list"));
  }

  private static Decision invalidName(String kind) {
    return new Decision.Rejected(Refusal.invalid("invalid_name",
        "a " + kind + " name must have 1 to 32 lowercase letters, digits and inner hyphens", ""));
  }

  private static Decision invalid(String message) {
    return new Decision.Rejected(Refusal.invalid("invalid_field", message, ""));
  }

  private static Decision conflict(String code, String message, String hint) {
    return new Decision.Rejected(Refusal.conflict(code, message, hint));
  }
}
