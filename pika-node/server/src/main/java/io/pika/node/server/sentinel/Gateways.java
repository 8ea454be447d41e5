package io.pika.node.server.sentinel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.core.model.NodeInfo;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.routing.ReplyReader;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Finds the ready gateways by asking them, which needs no manager, and picks a master for each name by rendezvous hashing. Gateways that
 * see each other pick the same one. If they differ, both answers work. Any thread.
 */
final class Gateways {
  private static final ByteBuf PROBE = Unpooled
      .unreleasableBuffer(Unpooled
          .wrappedBuffer("*2\r\n$8\r\nSENTINEL\r\n$4\r\nMYID\r\n".getBytes(StandardCharsets.US_ASCII)));
  private static final int PROBE_TIMEOUT_MS = 2000;

  private final ServerParts parts;
  private final BooleanSupplier isReady;
  private final Map<Integer, Gateway> others = new ConcurrentHashMap<>();
  private final Set<Integer> beingProbed = ConcurrentHashMap.newKeySet();

  Gateways(ServerParts parts, BooleanSupplier isReady) {
    this.parts = parts;
    this.isReady = isReady;
  }

  /** This gateway itself, if no other is ready either. */
  Gateway masterOf(String name, boolean tls) {
    return Stream
        .concat(isReady.getAsBoolean() ? Stream.of(self()) : Stream.<Gateway>empty(), others(tls).stream())
        .max(Comparator.comparingLong(
            each -> new SplittableRandom(((long) name.hashCode() << 32) + each.id()).nextLong()))
        .orElseGet(this::self);
  }

  /** The other ready gateways that serve Sentinel clients with or without TLS. */
  List<Gateway> others(boolean tls) {
    return others.values().stream().filter(each -> each.portOfSentinel(tls) != 0).toList();
  }

  private Gateway self() {
    NodeInfo node = Objects.requireNonNullElseGet(parts.topology().node(parts.self()),
        () -> new NodeInfo(parts.self(), "", 0, 0, 0, ""));
    String host = parts.settings().get(NodeSettings.ANNOUNCE_HOST);
    int port = parts.settings().get(NodeSettings.ANNOUNCE_PORT);
    int tlsPort = parts.settings().get(NodeSettings.ANNOUNCE_TLS_PORT);
    return new Gateway(node.id(), host.isEmpty() ? node.host() : host, port == 0 ? node.clientPort() : port,
        tlsPort == 0 ? node.tlsPort() : tlsPort, parts.settings().get(NodeSettings.SENTINEL_PORT),
        parts.settings().get(NodeSettings.SENTINEL_TLS_PORT));
  }

  /** Asks every other node with clients, unless it has yet to answer. Does not block. */
  void probe() {
    others.keySet().removeIf(id -> parts.topology().node(id) == null);
    for (NodeInfo node : parts.topology().nodes()) {
      int id = node.id();
      if (id != parts.self() && node.acceptsClients() && beingProbed.add(id)) {
        parts.upstream().sendUrgent(id,
            new PeerRequest(0, 0, 0, 0, PeerRequest.Order.NONE, 2, PROBE_TIMEOUT_MS,
                Unpooled.copiedBuffer(PROBE)),
            outcome -> {
              note(id, outcome);
              beingProbed.remove(id);
            });
      }
    }
  }

  private void note(int id, PeerOutcome outcome) {
    if (outcome instanceof PeerOutcome.Continues unexpected) {
      unexpected.bytes().release();
    }
    if (outcome instanceof PeerOutcome.Answered(ByteBuf bytes)) {
      Reply reply = ReplyReader.open(Reply.raw(bytes));
      String[] words = reply instanceof Reply.Simple(String text) ? text.split(" ", -1) : new String[0];
      reply.release();
      if (words.length == 5) {
        others.put(id, new Gateway(id, words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2]),
            Integer.parseInt(words[3]), Integer.parseInt(words[4])));
        return;
      }
    }
    others.remove(id);
  }

  /** A node without Sentinel ports answers a probe with an error too. */
  private Reply probeReply() {
    Gateway self = self();
    return isReady.getAsBoolean()
        ? Reply.simple(self.host() + " " + self.port() + " " + self.tlsPort() + " " + self.sentinelPort()
            + " " + self.sentinelTlsPort())
        : Reply.error("ERR not ready");
  }

  /** Answers the probes of other gateways, and passes all else on. */
  PeerService around(PeerService service) {
    return (node, loop, room) -> new ProbedSession(service.connected(node, loop, room));
  }

  private final class ProbedSession implements PeerService.Session {
    private final PeerService.Session next;

    ProbedSession(PeerService.Session next) {
      this.next = next;
    }

    @Override
    public void request(PeerRequest request, PeerService.Answer answer) {
      if (ByteBufUtil.equals(request.command(), PROBE)) {
        request.command().release();
        answer.reply(probeReply(), 2);
      } else {
        next.request(request, answer);
      }
    }

    @Override
    public void batchEnd() {
      next.batchEnd();
    }

    @Override
    public void room() {
      next.room();
    }

    @Override
    public void closed() {
      next.closed();
    }
  }
}
