package io.pika.cli.dev;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.local.Ports;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.core.settings.HostPort;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How applications, tests and the developer reach a running server.
 *
 * @param password the tenant's, which is generated unless the options have one
 * @param apiToken for the console and the REST API
 */
record Access(DevOptions options, int port, Ports ports, String password, String apiToken) {
  /** Environment variables, in the order in which they are printed. */
  Map<String, String> variables() {
    // Some clients would send an empty user name as it is.
    String login = options.password() == null ? "" : "default:" + ManagerApi.part(password) + "@";
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("REDIS_URL", "redis://" + login + address(port));
    variables.put("UPSTASH_REDIS_REST_URL", "http://" + address(ports.httpApi()));
    variables.put("UPSTASH_REDIS_REST_TOKEN", new LoginToken(DevOptions.TENANT, Bytes.of(password)).encode());
    variables.put("PIKA_MANAGER", manager());
    variables.put("PIKA_TOKEN", apiToken);
    return variables;
  }

  /** The token is in the fragment, which a browser sends to no server. */
  String consoleLink() {
    return manager() + "/#token=" + apiToken;
  }

  private String manager() {
    return "http://" + address(ports.managerRest());
  }

  private HostPort address(int number) {
    return new HostPort(options.host(), number);
  }

  @Override
  public String toString() {
    return "access to " + address(port);
  }
}
