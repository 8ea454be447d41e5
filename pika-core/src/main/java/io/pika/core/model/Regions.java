package io.pika.core.model;

import io.pika.core.settings.HostPort;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The other clusters that gateways relay tenants to. See docs/gateway.md.
 *
 * @param local this cluster's region; empty if it has no name
 * @param remotes by region name
 * @param homes region names by tenant name, or by a prefix followed by {@code *}
 */
public record Regions(String local, Map<String, Remote> remotes, Map<String, String> homes) {
  public static final Regions NONE = new Regions("", Map.of(), Map.of());
  private static final int MAX_NAME_CHARS = 63;

  /** The client addresses of a region's gateways. */
  public record Remote(List<HostPort> gateways, boolean tls) {
    public Remote {
      gateways = List.copyOf(gateways);
    }
  }

  public Regions {
    remotes = Collections.unmodifiableMap(new TreeMap<>(remotes));
    homes = Collections.unmodifiableMap(new TreeMap<>(homes));
  }

  /** Empty if the tenant is served here. An exact entry wins, then a tenant that exists here, then the longest prefix. */
  public Optional<String> remoteHomeOf(String tenant, boolean existsHere) {
    if (tenant.equals(Tenant.DEFAULT.name()) || tenant.length() > MAX_NAME_CHARS) {
      return Optional.empty();
    }
    String home = homes.get(tenant);
    for (int end = tenant.length(); home == null && !existsHere && end >= 0; end--) {
      home = homes.get(tenant.substring(0, end) + "*");
    }
    return Optional.ofNullable(home).filter(remotes::containsKey);
  }
}
