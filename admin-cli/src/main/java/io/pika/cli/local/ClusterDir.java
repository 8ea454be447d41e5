package io.pika.cli.local;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.pika.core.process.LocalFiles;
import io.pika.core.process.LogTail;
import io.pika.core.process.ProcessDirectory;
import io.pika.manager.rest.body.NodeBody;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The directory of a local cluster:
 *
 * <pre>
 * cluster.json       how many nodes, which ports, the serverless and etcd options
 * cluster.secret     what the processes share, mode 600
 * master.key         wraps the encryption keys, mode 600
 * etc/NAME.yaml      settings of each process, yours to edit
 * logs/NAME.log      what each process writes
 * run/NAME.json      process id and start of what runs
 * run/NAME.outdated  the process has to be restarted for new settings
 * run/server.pid     a standalone server's own record of its process
 * run/recovery       whether up --recover has started or finished
 * NAME/              data
 * objects/           the default object store
 * </pre>
 */
public record ClusterDir(Path root) {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final int SECRET_BYTES = 32;
  private static final String OWN_NAMES = "cluster\\.json|cluster\\.secret|etc|logs|run|manager|(manager|node|gateway|compute)-\\d+|cluster\\.lock";

  /**
   * @param nodes their numbers are 1 to this; 0 for a standalone server, which needs version 4
   * @param serverless null without serverless tables; the file then stays at version 1, which earlier releases read
   * @param etcd null with the embedded metadata store; needs version 3
   * @param backups the object store of a cluster without serverless tables; null for the default one
   */
  public record Description(int formatVersion, int nodes, int basePort,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ServerlessSetup serverless,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EtcdSetup etcd,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable StoreSetup backups) {
    static final int FORMAT_VERSION = 4;
    private static final int WITH_STORES = 3;

    public Description(int nodes, int basePort) {
      this(nodes, basePort, null);
    }

    public Description(int nodes, int basePort, @Nullable ServerlessSetup serverless) {
      this(nodes, basePort, serverless, null);
    }

    public Description(int nodes, int basePort, @Nullable ServerlessSetup serverless,
        @Nullable EtcdSetup etcd) {
      this(nodes == 0 ? FORMAT_VERSION : etcd != null ? WITH_STORES : serverless != null ? 2 : 1, nodes,
          basePort, serverless, etcd,
          null);
    }

    public static Description standalone(int basePort, ServerlessSetup setup) {
      return new Description(0, basePort, setup);
    }

    @JsonIgnore
    public boolean isStandalone() { return nodes == 0; }

    /** Sets the store for backups, unless the serverless setup names it. */
    public Description withBackupStore(StoreSetup store) {
      return serverless != null || store.equals(StoreSetup.DEFAULT)
          ? this
          : new Description(WITH_STORES, nodes, basePort, null, etcd, store);
    }

    /** Where serverless tables and backups are stored. */
    public StoreSetup store() {
      return serverless != null
          ? serverless.store()
          : Objects.requireNonNullElse(backups, StoreSetup.DEFAULT);
    }

    public List<Member.Manager> managers() {
      return IntStream.rangeClosed(1, etcd == null ? 1 : etcd.managers()).mapToObj(Member.Manager::new)
          .toList();
    }

    public Ports ports() {
      return new Ports(basePort);
    }

    /** In the order in which they are started. */
    public List<Member.Fixed> members() {
      if (isStandalone()) {
        return List.of(new Member.Standalone());
      }
      List<Member.Fixed> members = new ArrayList<>(managers());
      for (int number = 1; number <= nodes; number++) {
        boolean storage = serverless != null && number <= ServerlessSetup.STORAGE_NODES;
        members.add(storage ? new Member.StorageNode(number) : new Member.Node(number));
      }
      if (serverless != null) {
        members.add(new Member.Gateway());
      }
      return members;
    }

    /** Whether a node in the manager's list was registered by this member, now or before its directory was deleted. */
    public boolean isNodeOf(Member member, NodeBody node) {
      return switch (member) {
        case Member.Standalone fixed -> node.clientPort() == ports().main(fixed);
        case Member.Fixed fixed -> node.clientPort() == ports().main(fixed)
            && (node.name().isEmpty() || node.name().equals(member.name()));
        case Member.Compute(_) -> node.name().equals(member.name());
      };
    }
  }

  public ClusterDir {
    root = root.toAbsolutePath().normalize();
  }

  ProcessDirectory processes() {
    return new ProcessDirectory(root);
  }

  public Path secret() {
    return root.resolve("cluster.secret");
  }

  public MasterKeyFile masterKey() {
    return new MasterKeyFile(root.resolve("master.key"));
  }

  public Path adminToken() {
    return root.resolve("manager").resolve("admin.token");
  }

  public Path data(Member member) {
    return processes().data(member.name());
  }

  public Path settings(Member member) {
    Member owner = member instanceof Member.Compute ? Member.Compute.ANY : member;
    return root.resolve("etc").resolve(owner.name() + ".yaml");
  }

  /** The command with which the manager's provisioner starts compute nodes. */
  Path computeCommand() {
    return root.resolve("run").resolve("compute.command");
  }

  Path outdatedMarker(Member member) {
    return root.resolve("run").resolve(member.name() + ".outdated");
  }

  /** The compute processes that run or have left a log. */
  public List<Member.Compute> computeMembers() throws IOException {
    return processes().numbers(Member.Compute.PREFIX).stream().map(Member.Compute::new).toList();
  }

  /** Whether the cluster's processes use, and may delete, a child of this name. */
  public static boolean isReserved(String name) {
    return name.matches(OWN_NAMES);
  }

  public Path log(Member member) {
    return processes().log(member.name());
  }

  public Path processFile(Member member) {
    return processes().pidFile(member.name());
  }

  /** Written by a standalone server itself, however it was started. */
  public Path serverProcessFile() {
    return root.resolve("run").resolve("server.pid");
  }

  public Path recoveryState() {
    return root.resolve("run").resolve("recovery");
  }

  /** Held while processes are started or stopped. */
  public Path lock() {
    return root.resolve("cluster.lock");
  }

  /** Empty where there is no cluster. */
  public Optional<Description> description() throws IOException {
    Path file = root.resolve("cluster.json");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Description read;
    try {
      read = JSON.readValue(file, Description.class);
    } catch (JacksonException damaged) {
      throw new IOException(file + " is damaged: " + damaged.getOriginalMessage(), damaged);
    }
    if (read.formatVersion() > Description.FORMAT_VERSION) {
      throw new IOException(file + " was written by a newer version of pika");
    }
    return Optional.of(read);
  }

  /** Makes what is missing of the directory, the secret among it, and notes the description. */
  public void prepare(Description description, SecureRandom random) throws IOException {
    for (String child : List.of("etc", "logs", "run")) {
      Files.createDirectories(root.resolve(child));
    }
    if (!Files.exists(secret())) {
      byte[] bytes = new byte[SECRET_BYTES];
      random.nextBytes(bytes);
      writePrivate(secret(), HexFormat.of().formatHex(bytes) + "\n");
    }
    if (description().isEmpty()) {
      masterKey().generateIfMissing(random);
    }
    if (!description.store().equals(StoreSetup.DEFAULT)) {
      masterKey().retainFor(description.store().location(this));
    }
    List<Member> members = new ArrayList<>(description.members());
    if (description.serverless() != null && !description.isStandalone()) {
      members.add(Member.Compute.ANY);
    }
    for (Member member : members) {
      writeIfMissing(settings(member), "# Settings of " + member.name() + ", one \"name: value\" per line."
          + " docs/generated/settings.md lists them.\n#"
          + (description.isStandalone() ? "" : " ./pika up overrides directories, ports and the secret.")
          + " Changes apply at the next start.\n");
    }
    LocalFiles.replace(root.resolve("cluster.json"),
        JSON.writerWithDefaultPrettyPrinter().writeValueAsString(description) + "\n");
  }

  /** Does nothing if the file exists. */
  public static void writePrivate(Path file, String text) throws IOException {
    try {
      Files.createFile(file,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } catch (FileAlreadyExistsException madeMeanwhile) {
      return;
    } catch (UnsupportedOperationException noPosix) {
      Files.createFile(file);
    }
    Files.writeString(file, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
  }

  private static void writeIfMissing(Path file, String text) throws IOException {
    if (!Files.exists(file)) {
      Files.writeString(file, text);
    }
  }

  /** The last lines of a process's log; empty when it has written nothing. Reads a bounded part of the end. */
  public List<String> tail(Member member, int lines) throws IOException {
    return LogTail.read(log(member), lines);
  }

  /** Deletes what a cluster puts there and nothing else; the directory itself when nothing else is in it. */
  public void purge() throws IOException {
    List<Path> own;
    try (Stream<Path> children = Files.list(root)) {
      own = children.filter(child -> isReserved(child.getFileName().toString())).toList();
    }
    if (description().map(Description::store).filter(StoreSetup.DEFAULT::equals).isPresent()) {
      LocalFiles.deleteTree(root.resolve(StoreSetup.DEFAULT.objectStore()));
    }
    masterKey().purge();
    for (Path child : own) {
      LocalFiles.deleteTree(child);
    }
    try (Stream<Path> rest = Files.list(root)) {
      if (rest.findAny().isPresent()) {
        return;
      }
    }
    Files.delete(root);
  }
}
