package io.pika.cli.command.process;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.job.JobWait;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.MasterKeyFile;
import io.pika.cli.local.StoreSetup;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import io.pika.cli.startup.ObjectStoreCheck;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.model.ViewNames;
import io.pika.core.process.LocalFiles;
import io.pika.manager.rest.body.ClusterBody;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;

/**
 * {@code up --recover}: brings a lost standalone server's tables and metadata into a new one, and reads the tables. It can be repeated
 * until it succeeds. After that it does nothing, because it would bring back tenants and tokens that were deleted since.
 */
final class DiskRecovery {
  private static final String STARTED = "started";
  private static final String DONE = "done ";
  /** A call reads the description of every table in the store. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(30);
  private static final int PREFIXES_PER_CALL = 200;

  private final LocalCluster cluster;
  private final ClusterDir.Description description;
  private final Screen screen;
  private final String location;
  private final Path stateFile;
  private final boolean isNew;
  /** By cluster id: why the master key does not fit; empty if it does. */
  private final SortedMap<String, String> keyErrors = new TreeMap<>();
  private final List<String> problems = new ArrayList<>();

  /** Call it before the directory is prepared. */
  DiskRecovery(LocalCluster cluster, ClusterDir.Description description, Screen screen) throws IOException {
    this.cluster = cluster;
    this.description = description;
    this.screen = screen;
    this.location = description.store().location(cluster.dir());
    this.stateFile = cluster.dir().recoveryState();
    this.isNew = cluster.dir().description().isEmpty();
  }

  /** After an ordinary start: a warning if the operator may have wanted a recovery, or has left one unfinished. */
  Optional<String> advice() throws IOException, LocalTrouble, ApiException, InterruptedException {
    if (state().equals(STARTED)) {
      return Optional.of("the recovery did not finish. Repeat ./pika up --recover, or delete " + stateFile
          + " to accept what is missing");
    }
    if (!isNew || description.serverless() == null || description.store().equals(StoreSetup.DEFAULT)) {
      return Optional.empty();
    }
    String own = ownId(cluster.api(description));
    if (ObjectStoreCheck.of(cluster.dir(), description).clusters("The processes keep running.").stream()
        .allMatch(own::equals)) {
      return Optional.empty();
    }
    String endpoint = description.store().s3Endpoint();
    return Optional
        .of(location + " has the data of another server or cluster, which this one leaves untouched.\n"
            + (description.isStandalone()
                ? "  To get it back after a lost disk, run ./pika down, and then:\n"
                    + "  ./pika up --standalone --recover --object-store " + location
                    + (endpoint.isEmpty() ? "" : " --s3-endpoint " + endpoint)
                    + " --master-key-file ITS_KEY --dir EMPTY_DIRECTORY"
                : "  To see what can be recovered: ./pika recover --list"));
  }

  /** Fails before anything is started if there is nothing to recover, or if the master key is not the right one. */
  void prepare(String chosen) throws IOException, LocalTrouble {
    if (isDone(chosen)) {
      return;
    }
    keyErrors.putAll(ObjectStoreCheck.of(cluster.dir(), description).keyErrors(masterKeys()));
    List<String> ids = keyErrors.keySet().stream().filter(id -> chosen.isEmpty() || id.equals(chosen))
        .toList();
    if (ids.isEmpty()) {
      throw new LocalTrouble(
          location + " has no data of " + (chosen.isEmpty() ? "an earlier server" : chosen),
          List.of("Nothing was started. Give the lost server's --object-store, including the prefix."));
    }
    LostServers servers = new LostServers(location, keyErrors);
    List<String> locked = ids.stream().filter(id -> !servers.hasKey(id)).toList();
    // Without a key file the start would generate one, which the right key could not replace afterwards.
    if (locked.equals(ids) || (!locked.isEmpty() && !cluster.dir().masterKey().exists())) {
      throw servers.wrongKey(locked.getFirst());
    }
  }

  private MasterKeys masterKeys() throws LocalTrouble {
    MasterKeyFile file = cluster.dir().masterKey();
    try {
      return file.exists() ? MasterKeys.read(file.path().toString()) : MasterKeys.NONE;
    } catch (KeyException unreadable) {
      throw new LocalTrouble(String.valueOf(unreadable.getMessage()));
    }
  }

  /** Call it after {@link #prepare}, once the server is ready. The timeout applies to each table. */
  void run(String chosen, Duration timeout)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    if (isDone(chosen)) {
      screen.hint("this server was recovered before; --recover has changed nothing");
      return;
    }
    ManagerApi api = cluster.api(description).withTimeout(CALL_TIMEOUT);
    keyErrors.remove(ownId(api));
    LocalFiles.replace(stateFile, STARTED + "\n");
    try (Progress progress = new Progress(screen)) {
      progress.waiting("listing the tables in " + location);
      List<JsonNode> listed = api.get("/recovery").path("tables").valueStream()
          .filter(table -> !ViewNames.isView(text(table, "name"))).toList();
      LostServers servers = new LostServers(location, keyErrors);
      String source = chosen.isEmpty() ? servers.choose(listed) : chosen;
      LostServers.owners(listed).stream().filter(id -> !servers.hasKey(id))
          .forEach(id -> screen
              .hint("warning: the tables of " + id + " need another master key, and are left out"));
      List<JsonNode> recovered = recoverTables(api, start(api, listed, chosen), source, timeout);
      if (problems.isEmpty()) {
        recoverMetadata(api, source, progress);
      } else {
        problems.add("Tokens, accounts and tenants without tables were not recovered yet. To get them without"
            + " the tables above: ./pika meta recover " + source);
      }
      for (JsonNode table : recovered) {
        verify(api, table, progress);
      }
      if (!problems.isEmpty()) {
        List<String> details = new ArrayList<>(problems.stream().map(TextTable::clean).toList());
        details
            .add("The server keeps running with what was recovered. Correct this, and repeat the command.");
        throw new LocalTrouble("the recovery is incomplete", details);
      }
      LocalFiles.replace(stateFile, DONE + source + "\n");
      progress.done("recovered " + Cells.count(recovered.size(), "tables") + " of " + source);
    }
  }

  /** Returns the tables, with their jobs. A server that the operator has named gives up its superseded tables too. */
  private static List<JsonNode> start(ManagerApi api, List<JsonNode> listed, String chosen)
      throws ApiException, InterruptedException {
    if (chosen.isEmpty()) {
      return api.order("POST", "/recovery", Map.of()).path("tables").valueStream()
          .filter(table -> !LostServers.isSuperseded(table)).toList();
    }
    List<JsonNode> own = listed.stream().filter(table -> text(table, "clusterId").equals(chosen)).toList();
    List<JsonNode> tables = new ArrayList<>(own.stream().filter(DiskRecovery::isDamaged).toList());
    for (List<String> prefixes : own.stream().filter(table -> !isDamaged(table))
        .map(table -> text(table, "prefix")).gather(Gatherers.windowFixed(PREFIXES_PER_CALL)).toList()) {
      api.order("POST", "/recovery", Map.of("tables", prefixes)).path("tables").forEach(tables::add);
    }
    return List.copyOf(tables);
  }

  private static boolean isDamaged(JsonNode table) {
    return text(table, "status").equals("damaged");
  }

  private List<JsonNode> recoverTables(ManagerApi api, List<JsonNode> started, String source,
      Duration timeout)
      throws InterruptedException {
    List<JsonNode> recovered = new ArrayList<>();
    for (JsonNode table : started.stream().filter(each -> text(each, "clusterId").equals(source)).toList()) {
      try {
        if (table.has("job")) {
          new JobWait(api, screen).await(table.path("job"), timeout);
        }
        if (text(table, "status").equals("recovered")) {
          recovered.add(table);
        } else {
          problems.add(label(table) + " is " + text(table, "status") + ": " + text(table, "error"));
        }
      } catch (ApiException failed) {
        problems.add(label(table) + ": " + failed.getMessage());
      }
    }
    return recovered;
  }

  private void recoverMetadata(ManagerApi api, String source, Progress progress) throws InterruptedException {
    try {
      JsonNode result = api.order("POST", "/recovery/metadata", Map.of("cluster", source));
      result.path("problems").forEach(problem -> problems.add(problem.asString()));
      progress.done("the metadata of " + text(result, "backupAt") + " is recovered: "
          + Cells.count(result.path("tenants").asInt(), "tenants") + ", "
          + Cells.count(result.path("tokens").asInt(), "tokens") + ", "
          + Cells.count(result.path("accounts").asInt(), "accounts"));
    } catch (ApiException failed) {
      problems.add(String.valueOf(failed.getMessage()));
    }
  }

  private void verify(ManagerApi api, JsonNode table, Progress progress) throws InterruptedException {
    String name = text(table, "table");
    String reaches = text(table, "reaches");
    progress.waiting("reading " + name);
    try {
      String read = new KeyScan(api, name).run();
      progress.done(name + ": " + read + "; "
          + (reaches.isEmpty() ? "no write was uploaded" : "has the writes up to " + reaches));
    } catch (ApiException unreadable) {
      problems.add(label(table) + " cannot be read: " + unreadable.getMessage());
    }
  }

  private boolean isDone(String chosen) throws IOException {
    return chosen.isEmpty() ? state().startsWith(DONE) : state().equals(DONE + chosen);
  }

  private String state() throws IOException {
    return Files.exists(stateFile) ? Files.readString(stateFile).strip() : "";
  }

  private static String ownId(ManagerApi api) throws ApiException, InterruptedException {
    return api.get("/cluster", ClusterBody.class).clusterId();
  }

  private static String label(JsonNode table) {
    return "table " + (text(table, "name").isEmpty() ? text(table, "prefix") : text(table, "name"));
  }

  private static String text(JsonNode json, String field) {
    return json.path(field).asString("");
  }
}
