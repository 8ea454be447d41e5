package io.pika.testkit.etcd;

import io.pika.testkit.process.FaultProxy;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.Signals;
import io.pika.testkit.process.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An etcd of the system's packages, of one member or several on free ports of loopback, whose members can be hurt. Ended with this JVM at the latest. */
public final class EtcdCluster implements AutoCloseable {
  private static final List<Path> PLACES = List.of(Path.of("/usr/bin/etcd"), Path.of("/usr/local/bin/etcd"));
  private static final Duration START = Duration.ofSeconds(60);
  private static final int LAST_LINES = 3;

  private final List<Member> members = new ArrayList<>();
  private final String initial;
  private final @Nullable TestCertificates certificates;

  private EtcdCluster(Path directory, int size, @Nullable TestCertificates certificates) {
    this.certificates = certificates;
    for (int number = 1; number <= size; number++) {
      members.add(new Member("etcd-" + number, directory));
    }
    initial = members.stream().map(member -> member.name + "=" + member.peer)
        .collect(Collectors.joining(","));
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Where the program is; tests that need it are skipped where it is not. */
  public static Optional<Path> program() {
    return PLACES.stream().filter(Files::isExecutable).findFirst();
  }

  /** Starts all members and waits until they serve together. */
  public static EtcdCluster start(Path directory, int size) {
    return start(directory, size, null);
  }

  /** @param certificates clients have to show one of the same authority; null: neither TLS nor that */
  public static EtcdCluster start(Path directory, int size, @Nullable TestCertificates certificates) {
    EtcdCluster cluster = new EtcdCluster(directory, size, certificates);
    try {
      cluster.members.forEach(Member::start);
      cluster.members.forEach(Member::awaitListening);
    } catch (RuntimeException | AssertionError trouble) {
      cluster.close();
      throw trouble;
    }
    return cluster;
  }

  /** As the setting {@code etcd-endpoints} takes them. */
  public String endpoints() {
    return members.stream().map(member -> member.client).collect(Collectors.joining(","));
  }

  public List<Member> members() {
    return List.copyOf(members);
  }

  @Override
  public void close() {
    members.forEach(Member::kill);
  }

  /** One member; its ports and directory stay. */
  public final class Member {
    private final String name;
    private final Path directory;
    private final int port = FreePort.any();
    private final String client = (certificates == null ? "http" : "https") + "://127.0.0.1:" + port;
    private final int peerPort = FreePort.any();
    /** What other members have to go through. */
    private final FaultProxy link = FaultProxy.to(peerPort);
    private final String peer = "http://127.0.0.1:" + link.port();
    private @Nullable Process process;

    private Member(String name, Path directory) {
      this.name = name;
      this.directory = directory;
    }

    public String name() {
      return name;
    }

    /** For clients. */
    public int port() {
      return port;
    }

    /** No other member reaches it any more, as if the network swallowed what they send. Its clients do. */
    public void cutOff() {
      link.hold();
    }

    public void reconnect() {
      link.release();
    }

    /** Starts it on what it has on its disk. */
    public void start(String... flags) {
      Path program = program()
          .orElseThrow(() -> new IllegalStateException("etcd is not installed"));
      List<String> command = new ArrayList<>(List.of(program.toString(), "--name", name, "--data-dir",
          directory.resolve(name).toString(), "--listen-client-urls", client, "--advertise-client-urls",
          client, "--listen-peer-urls", "http://127.0.0.1:" + peerPort, "--initial-advertise-peer-urls", peer,
          "--initial-cluster", initial));
      command.addAll(List.of(flags));
      if (certificates != null) {
        command.addAll(List.of("--client-cert-auth", "--trusted-ca-file", certificates.authority().toString(),
            "--cert-file", certificates.certificate().toString(), "--key-file",
            certificates.key().toString()));
      }
      try {
        process = new ProcessBuilder(command)
            .redirectErrorStream(true).redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
            .start();
      } catch (IOException trouble) {
        throw new UncheckedIOException(trouble);
      }
    }

    private void awaitListening() {
      TestCluster.await(name + " listens", START, () -> {
        if (!running().isAlive()) {
          throw new IllegalStateException(name + " has ended; it said: " + lastWords());
        }
        try (Socket socket = new Socket()) {
          socket.connect(new InetSocketAddress("127.0.0.1", port), 1_000);
          return true;
        } catch (IOException notYet) {
          return false;
        }
      });
    }

    private Path log() {
      return directory.resolve(name + ".log");
    }

    /** For the failure's text: the directory is gone when somebody reads that. */
    private String lastWords() {
      try {
        List<String> lines = Files.readAllLines(log());
        return String.join(" | ", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
      } catch (IOException trouble) {
        return "(not readable: " + trouble + ")";
      }
    }

    private Process running() {
      Process known = process;
      if (known == null) {
        throw new IllegalStateException(name + " was never started");
      }
      return known;
    }

    /** {@code kill -9}. */
    public void kill() {
      Process known = process;
      if (known != null) {
        known.destroyForcibly().onExit().join();
      }
    }

    /** SIGSTOP: its connections stay, it answers nothing. */
    public void freeze() {
      Signals.stop(running());
    }

    /** SIGCONT. */
    public void thaw() {
      Signals.goOn(running());
    }
  }
}
