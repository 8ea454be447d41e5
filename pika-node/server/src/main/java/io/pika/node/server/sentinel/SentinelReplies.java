package io.pika.node.server.sentinel;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The SENTINEL command, for the clients of a port with or without TLS. A master has no replicas. */
record SentinelReplies(Gateways gateways, List<String> names, boolean tls) {
  private static final Reply NO_MASTER = Reply.error("ERR No such master with that name");

  Reply sentinel(Request request) {
    if (request.size() < 2) {
      return Reply.wrongArity("sentinel");
    }
    String word = request.text(1).toLowerCase(Locale.ROOT);
    return switch (word) {
      case "masters" -> request.size() == 2
          ? Reply.array(names.stream().map(this::master).toList())
          : Reply.wrongArity("sentinel|masters");
      case "get-master-addr-by-name", "master", "sentinels", "replicas", "slaves" ->
        request.size() == 3 ? about(word, request.text(2)) : Reply.wrongArity("sentinel|" + word);
      default ->
        Reply.error("ERR this SENTINEL subcommand is not served: gateways need no monitoring or failover");
    };
  }

  private Reply about(String word, String name) {
    if (!names.contains(name)) {
      return word.equals("get-master-addr-by-name") ? Reply.NULL_ARRAY : NO_MASTER;
    }
    return switch (word) {
      case "get-master-addr-by-name" -> {
        Gateway master = gateways.masterOf(name, tls);
        yield Reply.array(Reply.bulk(master.host()), Reply.bulk(Integer.toString(master.clientPort(tls))));
      }
      case "master" -> master(name);
      case "sentinels" -> Reply.array(gateways.others(tls).stream()
          .map(each -> fields("name", runId(each), "ip", each.host(), "port", each.portOfSentinel(tls),
              "runid", runId(each), "flags", "sentinel"))
          .toList());
      default -> Reply.EMPTY_ARRAY;
    };
  }

  private Reply master(String name) {
    Gateway master = gateways.masterOf(name, tls);
    return fields("name", name, "ip", master.host(), "port", master.clientPort(tls), "runid", runId(master),
        "flags", "master",
        "role-reported", "master", "num-slaves", 0, "num-other-sentinels", gateways.others(tls).size(),
        "quorum", 1);
  }

  /** As in a {@code +switch-master} message. */
  String address(String name) {
    Gateway master = gateways.masterOf(name, tls);
    return master.host() + " " + master.clientPort(tls);
  }

  Reply role() {
    return Reply.array(Reply.bulk("sentinel"), Reply.array(names.stream().map(Reply::bulk).toList()));
  }

  Reply info() {
    return Reply.verbatim("txt",
        "# Server\r\nredis_mode:sentinel\r\n\r\n# Sentinel\r\nsentinel_masters:" + names.size() + "\r\n");
  }

  private static String runId(Gateway gateway) {
    return "%040x".formatted(gateway.id());
  }

  static Reply fields(Object... namesAndValues) {
    return Reply.map(Stream.of(namesAndValues).map(each -> Reply.bulk(each.toString())).toList());
  }
}
