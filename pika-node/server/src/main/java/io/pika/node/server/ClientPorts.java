package io.pika.node.server;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.pika.core.net.AllowedHosts;
import io.pika.node.engine.executor.Workers;
import io.pika.node.gateway.region.Relays;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.ClientServer;
import io.pika.node.server.connection.ClientTls;
import io.pika.node.server.connection.ServerContext;
import io.pika.node.server.handler.LoginCommands;
import io.pika.node.server.http.ConsoleCommands;
import io.pika.node.server.http.HttpApi;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The ways in which commands reach a node: RESP, the HTTP API, and the console through the manager. */
final class ClientPorts {
  final ClientServer server;
  final ClientServer.Protocol resp;
  final HttpApi http;
  final ConsoleCommands console;

  private final ServerParts parts;
  private final Function<Channel, ClientConnection> accept;

  /** Redis clients may also arrive through the gateway of another region. */
  private record Resp(Relays relays, LoginCommands login) implements ClientServer.Protocol {
    @Override
    public void addHandlers(ClientConnection client) {
      relays.accept(client.channel(), client.session()::relayedFor);
      // Over TLS, the handshake may still name another tenant.
      if (client.channel().pipeline().get(SslHandler.class) == null) {
        login.enterWithoutLogin(client);
      }
    }

    @Override
    public String refusal(String error) {
      return "-" + error + "\r\n";
    }
  }

  ClientPorts(ServerParts parts, ServerContext context, ClientAccess admission, Workers json,
      Function<Channel, ClientConnection> accept) {
    this.parts = parts;
    this.accept = accept;
    this.server = new ClientServer(parts.transport().group(), context,
        parts.settings().get(NodeSettings.TENANT_DOMAIN),
        admission.balancers);
    this.resp = new Resp(admission.relays, admission.login);
    this.http = new HttpApi(context.dispatcher()::admits, parts.topology(), context.memory(), json,
        parts.nanoTime(), AllowedHosts.parse(parts.settings().get(NodeSettings.ALLOWED_HOSTS)));
    this.console = new ConsoleCommands(accept, admission.login::enterForManager, http);
  }

  InetSocketAddress listen(InetSocketAddress address, @Nullable ClientTls tls, ClientServer.Protocol protocol)
      throws IOException {
    return server.listen(address, tls, protocol, parts.transport().serverSocket(),
        parts.settings().get(NodeSettings.TCP_BACKLOG),
        () -> parts.settings().get(NodeSettings.TCP_KEEPALIVE), accept);
  }

  void stop(Duration patience) {
    try {
      server.stop(patience);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    console.close();
  }
}
