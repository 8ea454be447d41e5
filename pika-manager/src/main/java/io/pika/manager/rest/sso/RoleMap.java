package io.pika.manager.rest.sso;

import io.pika.core.model.Tenant;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.table.Names;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Rules such as {@code ops=admin, acme-dev=acme/operator, pika-{tenant}={tenant}/viewer}, which map a claim's values to an account. */
public final class RoleMap {
  private static final String PLACEHOLDER = "{tenant}";
  private static final Pattern RULE = Pattern
      .compile("(.+?)\\s*=\\s*(?:(\\{tenant}|[a-z0-9-]+)/)?(viewer|operator|admin)");

  private final List<Rule> rules;

  record Grant(String tenant, Role role) {}

  private record Rule(String value, String tenant, Role role) {
    Optional<Grant> grant(String claimed) {
      if (!tenant.equals(PLACEHOLDER)) {
        return claimed.equals(value) ? Optional.of(new Grant(tenant, role)) : Optional.empty();
      }
      String prefix = value.substring(0, value.indexOf(PLACEHOLDER));
      String suffix = value.substring(prefix.length() + PLACEHOLDER.length());
      if (!claimed.startsWith(prefix) || !claimed.substring(prefix.length()).endsWith(suffix)) {
        return Optional.empty();
      }
      // The default tenant's accounts are the cluster's operators.
      return Optional.of(claimed.substring(prefix.length(), claimed.length() - suffix.length()))
          .filter(name -> Names.isTenantName(name) && !name.equals(Tenant.DEFAULT.name()))
          .map(name -> new Grant(name, role));
    }
  }

  private RoleMap(List<Rule> rules) {
    this.rules = rules;
  }

  /** Throws IllegalArgumentException with a message for the operator. */
  public static RoleMap parse(String text) {
    List<Rule> rules = Stream.of(text.split("[,\\r\\n]", -1)).map(String::strip)
        .filter(rule -> !rule.isEmpty())
        .map(RoleMap::rule).toList();
    if (rules.isEmpty()) {
      throw new IllegalArgumentException(
          "oidc-role-map is empty, so nobody could sign in; for example: pika-admins=admin");
    }
    return new RoleMap(rules);
  }

  private static Rule rule(String text) {
    Matcher rule = RULE.matcher(text);
    if (!rule.matches() || rule.group(1).contains(PLACEHOLDER) != PLACEHOLDER.equals(rule.group(2))) {
      throw new IllegalArgumentException("oidc-role-map cannot contain '" + text
          + "'; write VALUE=ROLE or VALUE=TENANT/ROLE, with {tenant} on both sides or on neither");
    }
    return new Rule(rule.group(1), rule.group(2) == null ? Tenant.DEFAULT.name() : rule.group(2),
        Role.valueOf(rule.group(3).toUpperCase(Locale.ROOT)));
  }

  /** In the order of the rules. */
  Stream<Grant> grants(List<String> claimed) {
    return rules.stream()
        .flatMap(rule -> claimed.stream().sorted().flatMap(value -> rule.grant(value).stream()));
  }
}
