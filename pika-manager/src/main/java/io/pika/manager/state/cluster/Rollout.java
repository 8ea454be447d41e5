package io.pika.manager.state.cluster;

import io.pika.core.model.Tenant;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The software revisions of compute nodes, and the rules that assign tenants to them. See docs/upgrading.md.
 *
 * @param revisions without {@link #BASE}, oldest first
 * @param rules the first that matches a tenant applies
 */
public record Rollout(List<Revision> revisions, List<Rule> rules) {
  /** The revision of nodes without a label, and of tenants without a rule. */
  public static final String BASE = "base";
  public static final Rollout NONE = new Rollout(List.of(), List.of());

  /** A software version. The image is for the Kubernetes provisioner, and may be empty. */
  public record Revision(String name, String image) {}

  /** Assigns a percentage of the matching tenants to a revision. An empty region or prefix matches all. */
  public record Rule(String revision, int percent, String region, String tenantPrefix) {
    boolean appliesIn(String localRegion) {
      return region.isEmpty() || region.equals(localRegion);
    }

    boolean hasScopeOf(Rule other) {
      return revision.equals(other.revision) && region.equals(other.region)
          && tenantPrefix.equals(other.tenantPrefix);
    }

    boolean coversAllTenants() {
      return percent == 100 && tenantPrefix.isEmpty();
    }

    /** A higher percentage only adds subjects. The revision salts the hash, so that each rollout has other canaries. */
    boolean selects(String subject) {
      UUID digest = UUID.nameUUIDFromBytes((revision + "/" + subject).getBytes(StandardCharsets.UTF_8));
      return Math.floorMod(digest.getLeastSignificantBits(), 100) < percent;
    }
  }

  public Rollout {
    revisions = List.copyOf(revisions);
    rules = List.copyOf(rules);
  }

  /** Includes the base revision. */
  public List<Revision> all() {
    return Stream.concat(Stream.of(new Revision(BASE, "")), revisions.stream()).toList();
  }

  public Optional<Revision> find(String name) {
    return all().stream().filter(revision -> revision.name().equals(name)).findFirst();
  }

  /** The default tenant's tables share no compute node, so percentages apply to each of them. */
  public String revisionOf(String localRegion, String tenant, int table) {
    String subject = tenant.equals(Tenant.DEFAULT.name()) ? tenant + "/" + table : tenant;
    for (Rule rule : rules) {
      if (rule.appliesIn(localRegion) && tenant.startsWith(rule.tenantPrefix()) && rule.selects(subject)) {
        return rule.revision();
      }
    }
    return BASE;
  }

  /** The revisions that a tenant can get in a region. The last one takes the tenants that no narrower rule selects. */
  public List<String> reachable(String localRegion) {
    LinkedHashSet<String> names = new LinkedHashSet<>();
    for (Rule rule : rules) {
      if (rule.appliesIn(localRegion)) {
        names.addLast(rule.revision());
        if (rule.coversAllTenants()) {
          return List.copyOf(names);
        }
      }
    }
    names.addLast(BASE);
    return List.copyOf(names);
  }

  /** A new rule goes first. A changed percentage keeps its place unless a rule for everyone precedes it, and 0 removes the rule. */
  public Rollout with(Rule changed) {
    boolean inEffect = rules.stream()
        .filter(rule -> changed.hasScopeOf(rule) || (rule.coversAllTenants() && rule.region().isEmpty()))
        .limit(1).anyMatch(changed::hasScopeOf);
    Stream<Rule> next = inEffect
        ? rules.stream().map(rule -> changed.hasScopeOf(rule) ? changed : rule)
        : Stream.concat(Stream.of(changed), rules.stream().filter(rule -> !changed.hasScopeOf(rule)));
    return new Rollout(revisions, next.filter(rule -> rule.percent() > 0).toList());
  }

  public Rollout withoutRulesOf(String revision) {
    return new Rollout(revisions, rules.stream().filter(rule -> !rule.revision().equals(revision)).toList());
  }
}
