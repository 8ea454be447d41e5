package io.pika.cli.doctor;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Endpoints;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.Member;
import io.pika.cli.local.PortOwner;
import io.pika.cli.local.Probe;
import io.pika.cli.show.Cells;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.process.LogTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The processes of the local cluster: do they run, do they serve, are their ports free if not, what do they log. */
public final class ProcessChecks {
  private static final int OK = 200;
  private static final int LOG_LINES = 2000;
  private static final Pattern ERROR_LINE = Pattern
      .compile("\\bERROR\\b|^Exception in|OutOfMemoryError|SIGSEGV");
  private static final Set<PosixFilePermission> OTHERS = Set.of(PosixFilePermission.GROUP_READ,
      PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);

  private final LocalCluster cluster;
  private final ClusterDir.Description description;
  private final Endpoints endpoints;

  public ProcessChecks(LocalCluster cluster, ClusterDir.Description description) {
    this.cluster = cluster;
    this.description = description;
    this.endpoints = new Endpoints(cluster.dir(), description);
  }

  public List<Finding> look() throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>();
    for (Path secret : List.of(cluster.dir().secret(), cluster.dir().adminToken())) {
      if (Files.exists(secret)) {
        findings.add(isPrivate(secret));
      }
    }
    if (cluster.dir().masterKey().exists()) {
      findings.add(masterKey(cluster.dir().masterKey().path()));
    }
    Probe probe = new Probe(endpoints.managerTrust());
    for (Member.Fixed member : description.members()) {
      Optional<ProcessHandle> process = cluster.running(member);
      if (process.isEmpty() && member instanceof Member.Standalone) {
        process = cluster.foreground();
      }
      if (process.isPresent()) {
        // The port of a standalone server's gateway also answers for its storage and its compute node.
        Probe.Target target = member instanceof Member.Standalone
            ? endpoints.ready(member, description.ports().admin(0))
            : endpoints.ready(member);
        findings.add(serves(member, process.get(), target, probe));
        cluster.staleSettings(member).ifPresent(stale -> findings
            .add(Finding.warn("settings", stale, "./pika down " + member.name() + ", then ./pika up")));
      } else {
        findings.add(Finding.fail(member.name(), "is not running", "./pika up starts it; ./pika logs "
            + member.name() + " shows why it exited"));
        findings.addAll(portsFree(member));
      }
      errorsInLog(member).ifPresent(findings::add);
    }
    for (Member member : cluster.dir().computeMembers()) {
      cluster.running(member).ifPresent(
          process -> findings.add(Finding.ok(member.name(), "process " + process.pid() + " is running")));
      errorsInLog(member).ifPresent(findings::add);
    }
    return findings;
  }

  private static Finding isPrivate(Path secret) throws IOException {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(secret);
      return permissions.stream().anyMatch(OTHERS::contains)
          ? Finding.fail("secrets", secret + " can be read or written by others", "chmod 600 " + secret)
          : Finding.ok("secrets", secret + " is accessible only to its owner");
    } catch (UnsupportedOperationException noPosix) {
      return Finding.warn("secrets", "cannot check the permissions of " + secret + " on this file system",
          "make sure that only its owner can read it");
    }
  }

  /** A running manager has the key in memory, so a lost file would show only at the next start. */
  private static Finding masterKey(Path file) {
    try {
      MasterKeys.read(file.toString());
      return Finding.ok("master key", file + " can be read");
    } catch (KeyException unreadable) {
      return Finding.fail("master key", String.valueOf(unreadable.getMessage()),
          "put the file back before the next start: encrypted data cannot be read without it");
    }
  }

  private static Finding serves(Member.Fixed member, ProcessHandle process, Probe.Target target, Probe probe)
      throws InterruptedException {
    int port = target.uri().getPort();
    Optional<Probe.Answer> answer = probe.get(target);
    if (answer.isEmpty()) {
      return Finding.fail(member.name(),
          "process " + process.pid() + " runs but does not answer on port " + port,
          "./pika logs " + member.name() + "; if it hangs: ./pika down " + member.name()
              + ", then ./pika up");
    }
    if (answer.get().status() != OK && answer.get().isServing() && !(member instanceof Member.Standalone)) {
      return Finding.warn(member.name(),
          "process " + process.pid() + " serves clients but is not ready: " + firstLine(answer.get().body()),
          "wait before you stop another node");
    }
    return answer.get().status() == OK
        ? Finding.ok(member.name(), "process " + process.pid() + " is ready")
        : Finding.fail(member.name(),
            "process " + process.pid() + " is not ready: " + firstLine(answer.get().body()),
            "./pika logs " + member.name());
  }

  private static String firstLine(String body) {
    return body.lines().findFirst().orElse("no reason given");
  }

  private List<Finding> portsFree(Member.Fixed member) {
    List<Finding> findings = new ArrayList<>();
    for (Map.Entry<String, Integer> port : description.ports().of(member).entrySet()) {
      if (!PortOwner.isFree(port.getValue())) {
        findings.add(Finding.fail("ports",
            "port " + port.getValue() + " of " + member.name() + " (" + port.getKey()
                + ") is used by " + PortOwner.find(port.getValue()).orElse("an unknown process"),
            "stop that process, or ./pika up --base-port N"));
      }
    }
    return findings;
  }

  private Optional<Finding> errorsInLog(Member member) throws IOException {
    List<String> errors = LogTail.read(cluster.dir().log(member), LOG_LINES).stream()
        .filter(line -> ERROR_LINE.matcher(line).find()).toList();
    return errors.isEmpty()
        ? Optional.empty()
        : Optional
            .of(Finding.warn("logs",
                member.name() + " logged " + Cells.count(errors.size(), "errors") + " recently; the latest: "
                    + errors.getLast().strip(),
                "./pika logs " + member.name() + " -n 200"));
  }
}
