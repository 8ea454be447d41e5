package io.pika.cli.local;

import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.text.SecretText;
import io.pika.core.tls.PinnedCertificate;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** How this machine reaches the processes of a local cluster, given the addresses, TLS and tokens in their settings files. */
public record Endpoints(ClusterDir dir, ClusterDir.Description cluster) {
  private static final String LOOPBACK = "127.0.0.1";
  private static final Set<String> REACHED_BY_LOOPBACK = Set.of("", "0.0.0.0", "::", "[::]");

  public List<URI> managers() {
    return cluster.managers().stream()
        .map(manager -> manager(cluster.isStandalone() ? new Member.Standalone() : manager,
            cluster.ports().main(manager)))
        .toList();
  }

  private URI manager(Member owner, int port) {
    return URI.create((read(owner, "tls-cert-file").isEmpty() ? "http://" : "https://") + host(owner, "bind")
        + ":" + port);
  }

  /** Accepts exactly the managers' own certificates, whichever host names they are for. Null without TLS. */
  public @Nullable SSLContext managerTrust() throws IOException {
    List<? extends Member> owners = cluster.isStandalone() ? cluster.members() : cluster.managers();
    List<Path> files = owners.stream().map(owner -> read(owner, "tls-cert-file"))
        .filter(file -> !file.isEmpty()).map(dir.root()::resolve).toList();
    return files.isEmpty() ? null : PinnedCertificate.trusting(files);
  }

  /** A member's {@code /ready}. */
  public Probe.Target ready(Member.Fixed member) throws IOException {
    int port = cluster.ports().health(member);
    return member instanceof Member.Manager
        ? new Probe.Target(manager(member, port).resolve("/ready"), null)
        : ready(member, port);
  }

  /** The {@code /ready} on one of a node's admin ports. */
  public Probe.Target ready(Member member, int adminPort) throws IOException {
    String tokenFile = read(member, "admin-token-file");
    return new Probe.Target(URI.create("http://" + host(member, "admin-bind") + ":" + adminPort + "/ready"),
        tokenFile.isEmpty() ? null : SecretText.read(dir.root().resolve(tokenFile)));
  }

  private String host(Member member, String setting) {
    String first = read(member, setting).split("[\\s,]+", -1)[0];
    if (REACHED_BY_LOOPBACK.contains(first)) {
      return LOOPBACK;
    }
    return first.contains(":") && !first.startsWith("[") ? "[" + first + "]" : first;
  }

  /** Read as text, because loading the servers' settings tables would slow down every command. The server validates it. */
  private String read(Member member, String name) {
    return Settings.peek(Setting.string(name, "", "As the server reads it."), dir.settings(member)).strip();
  }
}
