package io.pika.cli.local;

import io.pika.cli.api.ManagerApi;
import io.pika.core.process.LocalFiles;
import io.pika.core.process.LocalProcess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The processes of one directory: which of them run, starting and stopping them. Blocks; for one thread. */
public final class LocalCluster {
  private static final Duration AFTER_KILL = Duration.ofSeconds(30);
  private static final Duration EXIT_POLL = Duration.ofMillis(20);
  private static final Pattern CLUSTER_ID = Pattern.compile("\"clusterId\"\\s*:\\s*\"[^\"]");
  private static final Pattern ETCD_SETTING = Pattern.compile("(?im)^[^#\\w]*store\\s*:\\s*[\"']?etcd");

  private final ClusterDir dir;
  private final Programs programs;

  public LocalCluster(ClusterDir dir, Programs programs) {
    this.dir = dir;
    this.programs = programs;
  }

  public ClusterDir dir() {
    return dir;
  }

  public Programs programs() {
    return programs;
  }

  /** The process, if it runs and is the one that was started here. */
  public Optional<ProcessHandle> running(Member member) throws IOException {
    return LocalProcess.running(dir.processFile(member));
  }

  /** A standalone server on this directory that {@code pika server} has started. */
  public Optional<ProcessHandle> foreground() throws IOException {
    return running(new Member.Standalone()).isPresent()
        ? Optional.empty()
        : LocalProcess.running(dir.serverProcessFile());
  }

  /** Fails if a foreground server uses the directory. Only its supervisor may stop or replace it. */
  public void refuseForeground() throws IOException, LocalTrouble {
    Optional<ProcessHandle> server = foreground();
    if (server.isPresent()) {
      throw new LocalTrouble(
          "the server in " + dir.root() + " runs in the foreground, as process " + server.get().pid(),
          List.of("Nothing was changed. Stop it where it was started, or through its supervisor."));
    }
  }

  /** A warning if the member runs with other settings than its file has now. */
  public Optional<String> staleSettings(Member member) throws IOException {
    Path file = dir.settings(member);
    boolean stale = running(member).isPresent() && Files.exists(file)
        && Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(dir.processFile(member))) > 0;
    return stale
        ? Optional
            .of(file + " has changed since " + member.name() + " started, and applies at its next start")
        : Optional.empty();
  }

  public List<Member.Fixed> missing(ClusterDir.Description cluster) throws IOException {
    List<Member.Fixed> missing = new ArrayList<>();
    for (Member.Fixed member : cluster.members()) {
      if (running(member).isEmpty()) {
        missing.add(member);
      }
    }
    return missing;
  }

  public List<Member> runningCompute() throws IOException {
    List<Member> members = new ArrayList<>();
    for (Member member : dir.computeMembers()) {
      running(member).ifPresent(_ -> members.add(member));
    }
    return members;
  }

  /** The fixed members, running or not, and the compute processes that run now. */
  public List<Member> members(ClusterDir.Description cluster) throws IOException {
    List<Member> members = new ArrayList<>(cluster.members());
    members.addAll(runningCompute());
    return members;
  }

  /** The API of this cluster's manager, which has been started at least once. */
  public ManagerApi api(ClusterDir.Description cluster) throws IOException {
    Endpoints endpoints = new Endpoints(dir, cluster);
    return new ManagerApi(endpoints.managers(), Files.readString(dir.adminToken()).strip(),
        endpoints.managerTrust());
  }

  /**
   * Marks the running members whose settings change. The marks are files, so the next {@code up} completes an interrupted change.
   *
   * @throws LocalTrouble if a port is taken that one of them will need
   */
  public void markOutdated(ClusterDir.Description before, ClusterDir.Description after)
      throws IOException, LocalTrouble {
    List<Member.Fixed> outdated = new ArrayList<>();
    Set<Integer> ownPorts = new HashSet<>();
    for (Member.Fixed old : before.members()) {
      Member.Fixed next = after.members().stream().filter(each -> each.name().equals(old.name())).findFirst()
          .orElseThrow();
      if (running(old).isPresent()
          && !MemberSettings.of(old, dir, before).equals(MemberSettings.of(next, dir, after))) {
        outdated.add(next);
        ownPorts.addAll(before.ports().of(old).values());
      }
    }
    checkPorts(outdated, after.ports(), ownPorts);
    for (Member member : outdated) {
      Files.writeString(dir.outdatedMarker(member), "");
    }
  }

  /** Makes the managers read their master key from this file, and marks the running ones for a restart. */
  public void useMasterKey(Path file, ClusterDir.Description cluster) throws IOException, LocalTrouble {
    if (dir.masterKey().linkTo(file)) {
      for (Member manager : cluster.isStandalone() ? cluster.members() : cluster.managers()) {
        if (running(manager).isPresent()) {
          Files.writeString(dir.outdatedMarker(manager), "");
        }
      }
    }
  }

  /** Sets the command of the compute processes that start from now on. */
  public void writeComputeCommand(Member.Compute member, ClusterDir.Description cluster) throws IOException {
    writeCommand(dir.computeCommand(), member, cluster);
  }

  /** Makes a revision's compute processes run this object's programs. */
  public void writeRevisionCommand(String revision, ClusterDir.Description cluster) throws IOException {
    writeCommand(Path.of(dir.computeCommand() + "." + revision), Member.Compute.ANY, cluster);
  }

  private void writeCommand(Path file, Member.Compute member, ClusterDir.Description cluster)
      throws IOException {
    List<String> lines = new ArrayList<>(
        List.of("# Rewritten by ./pika. Settings belong in etc/compute.yaml.", "env"));
    programs.variables(member, dir)
        .forEach((name, value) -> lines.add(name + "=" + System.getenv().getOrDefault(name, value)));
    lines.addAll(programs.command(member, dir, cluster));
    LocalFiles.replace(file, String.join("\n", lines) + "\n");
  }

  /** Nobody else starts or stops processes of this directory until it is closed. */
  public Hold hold() throws IOException, LocalTrouble {
    Files.createDirectories(dir.root());
    FileChannel channel = FileChannel.open(dir.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    FileLock lock = tryLock(channel);
    if (lock == null) {
      channel.close();
      throw new LocalTrouble("another pika is starting or stopping the cluster in " + dir.root()
          + "; wait until it is done");
    }
    return new Hold(channel);
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException heldInThisProcess) {
      return null;
    }
  }

  /** The directory's lock; ends with the process that holds it. */
  public record Hold(FileChannel channel) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  /** @throws LocalTrouble that names every port that is taken, and by whom */
  public void checkPorts(List<Member.Fixed> members, Ports ports) throws LocalTrouble {
    checkPorts(members, ports, Set.of());
  }

  public static void checkPorts(List<Member.Fixed> members, Ports ports, Set<Integer> except)
      throws LocalTrouble {
    List<String> taken = new ArrayList<>();
    for (Member.Fixed member : members) {
      ports.of(member).forEach((use, port) -> {
        if (!except.contains(port) && !PortOwner.isFree(port)) {
          taken.add("port " + port + " (" + member.name() + ", " + use + ") is used by "
              + PortOwner.find(port).orElse("an unknown process"));
        }
      });
    }
    if (!taken.isEmpty()) {
      taken.add(
          "choose other ports with --base-port N: node n then listens on N + n, and all other ports shift too");
      throw new LocalTrouble("ports are in use", taken);
    }
  }

  /** Starts the process and returns at once; it is on its own from then on. */
  public ProcessHandle start(Member member, ClusterDir.Description cluster) throws IOException {
    if ((member instanceof Member.Manager || member instanceof Member.Standalone)
        && hasLostMetadata(cluster)) {
      throw new IOException("the manager's metadata is missing from " + dir.data(new Member.Manager())
          + ", but the nodes still belong to its cluster; nothing was changed."
          + (cluster.isStandalone()
              ? "\nPut the directory back, or recover into an empty one: ./pika up --standalone --recover"
              : "\nPut the directory back, or rebuild it without losing data: ./pika meta restore")
          + "\nTo delete everything and start again: ./pika down --purge");
    }
    Files.deleteIfExists(dir.outdatedMarker(member));
    return dir.processes()
        .start(member.name(), programs.command(member, dir, cluster), programs.variables(member, dir))
        .toHandle();
  }

  /** A manager would found a new cluster, which refuses these nodes. */
  private boolean hasLostMetadata(ClusterDir.Description cluster) throws IOException {
    Member manager = new Member.Manager();
    if (cluster.etcd() != null || Files.exists(dir.data(manager).resolve("journal"))) {
      return false;
    }
    for (Member node : cluster.isStandalone()
        ? List.<Member.Fixed>of(new Member.Node(1))
        : cluster.members()) {
      if (contains(dir.data(node).resolve("store.json"), CLUSTER_ID)) {
        return !contains(dir.settings(manager), ETCD_SETTING);
      }
    }
    return false;
  }

  private static boolean contains(Path file, Pattern pattern) throws IOException {
    return Files.exists(file) && pattern.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).find();
  }

  /** The settings of a member, as arguments of its program. */
  public List<String> arguments(Member member, ClusterDir.Description cluster) {
    return MemberSettings.arguments(member, dir, cluster);
  }

  /** How a process ended. */
  public enum Ending {
    NOT_RUNNING, STOPPED, KILLED
  }

  /** Asks the process to stop, waits, and ends it the hard way after the deadline. */
  public Ending stop(Member member, Duration deadline) throws IOException, InterruptedException {
    Optional<ProcessHandle> running = running(member);
    Ending ending = running.isEmpty() ? Ending.NOT_RUNNING : stop(running.get(), deadline);
    forget(member);
    return ending;
  }

  /** Ends the process at once, as a crash would. */
  public Ending kill(Member member) throws IOException, InterruptedException {
    Optional<ProcessHandle> running = running(member);
    if (running.isPresent()) {
      kill(running.get());
    }
    forget(member);
    return running.isPresent() ? Ending.KILLED : Ending.NOT_RUNNING;
  }

  /** A compute node's pid file belongs to the provisioner, and may already name the successor. */
  private void forget(Member member) throws IOException {
    if (member instanceof Member.Fixed) {
      Files.deleteIfExists(dir.processFile(member));
    }
  }

  private static Ending stop(ProcessHandle process, Duration deadline)
      throws IOException, InterruptedException {
    process.destroy();
    if (awaitEnd(process, deadline)) {
      return Ending.STOPPED;
    }
    kill(process);
    return Ending.KILLED;
  }

  private static void kill(ProcessHandle process) throws IOException, InterruptedException {
    process.destroyForcibly();
    if (!awaitEnd(process, AFTER_KILL)) {
      throw new IOException("process " + process.pid() + " still runs " + AFTER_KILL.toSeconds()
          + " s after SIGKILL; it may belong to another user, or wait for a disk");
    }
  }

  /** Polls, because {@link ProcessHandle#onExit} does not complete for a zombie. */
  private static boolean awaitEnd(ProcessHandle process, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (LocalProcess.isRunning(process)) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      Thread.sleep(EXIT_POLL);
    }
    return true;
  }
}
