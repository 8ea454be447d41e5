package io.pika.manager.rest.view;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.ClientEndpoint;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.settings.HostPort;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.Comparator;
import java.util.Optional;

/** A node that takes clients, and the addresses that it announces. */
public record Endpoint(int node, ClientEndpoint announced) {
  /** A gateway, preferably a live one. Data nodes also route to every table, so they are the fallback. */
  public static Optional<Endpoint> of(Term term) {
    return term.state().nodes().stream().map(NodeRecord::info).filter(NodeInfo::acceptsClients)
        .min(Comparator.comparing((NodeInfo node) -> !node.has(NodeRole.GATEWAY))
            .thenComparing(node -> !term.reports().of(node.id()).isAlive()))
        .map(node -> of(node, term.serverless().status(node.id()).heartbeat()));
  }

  private static Endpoint of(NodeInfo node, HeartbeatRequest heartbeat) {
    boolean tls = node.tlsPort() != 0;
    return new Endpoint(node.id(), heartbeat.hasEndpoint()
        ? heartbeat.getEndpoint()
        : ClientEndpoint.newBuilder().setHost(node.host()).setPort(tls ? node.tlsPort() : node.clientPort())
            .setTls(tls).build());
  }

  public String host(String tenant) {
    return announced.getTenantDomain().isEmpty() || tenant.equals(Tenant.DEFAULT.name())
        ? announced.getHost()
        : tenant + "." + announced.getTenantDomain();
  }

  /** For a login as the tenant. */
  public String tenantUrl(String tenant) {
    return url(tenant, tenant, "PASSWORD");
  }

  /** With a placeholder for the password, because redis-cli reads a lone name before the {@code @} as the password. */
  public String url(TableRecord table) {
    String tenant = TenantNames.tenantOf(table.name());
    if (!table.passwordHash().isEmpty()) {
      return url(tenant, table.name(), "PASSWORD");
    }
    return url(tenant, table.tenant() == Tenant.DEFAULT_ID ? "" : tenant, "PASSWORD") + "/"
        + table.database();
  }

  /** The login may have no reserved characters but {@code /} and {@code @}, and the password none. */
  public String url(String tenant, String login, String password) {
    return (announced.getTls() ? "rediss://" : "redis://")
        + (login.isEmpty() ? "" : login.replace("/", "%2F").replace("@", "%40") + ":" + password + "@")
        + new HostPort(host(tenant), announced.getPort());
  }

  /** Empty if the node has no HTTP API. */
  public Optional<String> httpUrl(String tenant) {
    if (!announced.getHttpUrl().isEmpty()) {
      return Optional.of(announced.getHttpUrl());
    }
    return announced.getHttpPort() == 0
        ? Optional.empty()
        : Optional.of((announced.getHttpTls() ? "https://" : "http://")
            + new HostPort(host(tenant), announced.getHttpPort()));
  }
}
