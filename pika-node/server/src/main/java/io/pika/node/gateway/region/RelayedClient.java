package io.pika.node.gateway.region;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the entry gateway knows of a client before its login.
 *
 * @param serverName the tenant's TLS server name; empty if the client sent none
 */
public record RelayedClient(InetSocketAddress address, String serverName, int protocol, String name,
    String libraryName, String libraryVersion) {
  private static final int MAX_FIELD_CHARS = 1024;

  String encode() {
    String withoutScope = address.getAddress().getHostAddress().replaceFirst("%.*", "");
    return Stream
        .of(withoutScope, Integer.toString(address.getPort()), serverName, Integer.toString(protocol), name,
            libraryName, libraryVersion)
        .map(field -> field.substring(0, Math.min(field.length(), MAX_FIELD_CHARS)))
        .map(field -> Base64.getEncoder().encodeToString(field.getBytes(StandardCharsets.UTF_8)))
        .collect(Collectors.joining("."));
  }

  /** Ignores the fields that later versions append. */
  static RelayedClient decode(List<String> encoded) {
    List<String> fields = encoded.stream()
        .map(field -> new String(Base64.getDecoder().decode(field), StandardCharsets.UTF_8)).toList();
    return new RelayedClient(
        new InetSocketAddress(InetAddress.ofLiteral(fields.get(0)), Integer.parseInt(fields.get(1))),
        fields.get(2), Integer.parseInt(fields.get(3)), fields.get(4), fields.get(5), fields.get(6));
  }
}
