package io.pika.manager.metadata.store;

import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.Acks;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.BalancePolicy;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.RegionRole;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.AttachmentEntry;
import io.pika.core.topology.TopologyCodec;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.LoginRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.cluster.Eras;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.JobRecord.StepTimes;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableDetails;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records as JSON, with short names because there are many of them; attachments as nodes get them. A field that is missing has its default, so a
 * later version can add fields; what it adds, an older version drops with its next write: see the layout's number.
 *
 * <pre>
 * table {"id":7,"n":"shop","s":64,"st":"READY","b":false,"p":"pbkdf2...","r":[[0,63,1,2]],"at":1767225600000,"v":12,
 *        "a":{"user":11}}
 * e: by what leaders answered before its replicas or acks changed, [from, to, acks, [counting]]; mostly missing
 * x: what becomes of commands over several slots, where they are served
 * rs, acks: copies and followers that writes wait for, -1: a majority; where a table has more than one replica
 * range [from, to, epoch, leader], with several replicas [from, to, epoch, leader, [replicas], [learners], since]
 * sl: only in serverless tables. Like a node's profile, it is versioned by the feature level in the config record
 * </pre>
 */
final class Records {
  private static final int MAJORITY = -1;
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private Records() {}

  static Bytes write(ClusterRecord cluster) {
    ObjectNode json = JSON.createObjectNode().put("id", cluster.clusterId()).put("at", cluster.createdAtMs())
        .put("default", cluster.defaultTableMade());
    DeploymentRecords.put(json, cluster.rollout());
    DeploymentRecords.put(json, ComputePolicy.of(cluster.defaultCompute()));
    DeploymentRecords.putWebhooks(json, cluster.webhooks());
    for (Eras.Era era : cluster.eras().all()) {
      json.withArrayProperty("eras").addArray().add(era.id()).add(era.afterVersion()).add(era.firstTable());
    }
    return bytes(json);
  }

  static ClusterRecord cluster(Bytes value) {
    JsonNode json = read(value);
    List<Eras.Era> eras = json.path("eras").valueStream()
        .map(era -> new Eras.Era(era.get(0).asLong(), era.get(1).asLong(), era.get(2).asInt())).toList();
    return new ClusterRecord(text(json, "id"), json.path("at").asLong(), json.path("default").asBoolean(),
        new Eras(eras), DeploymentRecords.rollout(json), DeploymentRecords.compute(json).setting(),
        DeploymentRecords.webhooks(json));
  }

  static Bytes write(ClusterConfig config) {
    ObjectNode json = JSON.createObjectNode().put("level", config.featureLevel());
    DeploymentRecords.put(json, config.regions());
    if (config.keyEpoch() > 0) {
      json.put("keyEpoch", config.keyEpoch());
    }
    if (!config.objectStoreId().isEmpty()) {
      json.put("objectStore", config.objectStoreId());
    }
    if (!config.role().equals(RegionRole.NONE)) {
      json.put("role", config.role().kind().word()).put("source", config.role().source()).put("roleSince",
          config.role().sinceMs());
    }
    for (WalGroup group : config.walGroups()) {
      ObjectNode entry = json.withArrayProperty("wal").addObject().put("id", group.id());
      group.founders().forEach(entry.putArray("founders")::add);
      group.members().forEach(entry.putArray("members")::add);
      if (group.recovery().number() > 0) {
        entry.put("recovery", group.recovery().number()).put("survivor", group.recovery().survivor())
            .put("firstNewTable", group.recovery().firstNewTable());
      }
    }
    return bytes(json);
  }

  static ClusterConfig config(Bytes value) {
    JsonNode json = read(value);
    int level = json.path("level").asInt();
    if (level > FeatureLevel.MAX) {
      throw new StateStore.UnknownLayout(level);
    }
    return new ClusterConfig(level,
        json.path("wal").valueStream().map(group -> new WalGroup(group.path("id").asInt(),
            numbers(group.path("founders")), numbers(group.path("members")),
            new WalGroup.Recovery(group.path("recovery").asInt(0), group.path("survivor").asInt(0),
                group.path("firstNewTable").asInt(0))))
            .toList(),
        json.path("keyEpoch").asLong(0), DeploymentRecords.regions(json),
        json.path("objectStore").asString(""),
        new RegionRole(RegionRole.Kind.of(json.path("role").asString("")), json.path("source").asString(""),
            json.path("roleSince").asLong(0)));
  }

  static Bytes write(Counters counters) {
    ObjectNode json = JSON.createObjectNode().put("version", counters.topologyVersion())
        .put("table", counters.nextTable()).put("node", counters.nextNode()).put("job", counters.nextJob())
        .put("token", counters.nextToken()).put("audit", counters.nextAudit());
    if (counters.nextRaftGroup() > 1) {
      json.put("raftGroup", counters.nextRaftGroup());
    }
    return bytes(counters.nextTenant() == 1 ? json : json.put("tenant", counters.nextTenant()));
  }

  static Counters counters(Bytes value) {
    JsonNode json = read(value);
    return new Counters(json.path("version").asLong(), json.path("table").asInt(), json.path("node").asInt(),
        json.path("job").asLong(), json.path("token").asInt(), json.path("audit").asLong(1),
        json.path("tenant").asInt(1), json.path("raftGroup").asInt(1));
  }

  static Bytes write(TableRecord table) {
    ObjectNode json = JSON.createObjectNode().put("id", table.id()).put("n", table.name())
        .put("s", table.slots()).put("st", table.state().name()).put("b", table.blocked())
        .put("p", table.passwordHash()).put("at", table.createdAtMs()).put("v", table.changedVersion());
    if (table.crossSlot() != CrossSlot.REFUSE) {
      json.put("x", table.crossSlot().name());
    }
    Replication replication = table.replication();
    if (!replication.equals(Replication.NONE)) {
      json.put("rs", replication.replicas()).put("acks", number(replication.acks()));
    }
    if (replication.isRaft()) {
      json.put("log", replication.log().name());
    }
    if (table.coming() > 0) {
      json.put("c", table.coming());
    }
    if (!table.earlier().isEmpty()) {
      ArrayNode earlier = json.putArray("e");
      table.earlier().forEach(each -> each.counting()
          .forEach(
              earlier.addArray().add(each.from()).add(each.to()).add(number(each.acks())).addArray()::add));
    }
    if (table.isServerless()) {
      write(table.asServerless(), json.putObject("sl"));
    }
    if (!table.details().equals(TableDetails.NONE)) {
      write(table.details(), json.putObject("details"));
    }
    ArrayNode ranges = json.putArray("r");
    table.ranges().forEach(range -> write(range, ranges.addArray()));
    ObjectNode attached = json.putObject("a");
    table.attached().forEach((kind, version) -> attached.put(kind.word(), version));
    return bytes(json);
  }

  private static void write(Serverless table, ObjectNode json) {
    Activation activation = table.activation();
    json.put("wal", table.walGroup()).put("storage", table.storage().node())
        .put("generation", table.storage().generation()).put("prefix", table.storage().prefix())
        .put("suspendAfter", table.suspendAfterMs()).put("phase", activation.phase().name())
        .put("error", activation.error()).put("keys", activation.keys())
        .put("waits", Base64.getEncoder().encodeToString(activation.idleWaits().array()));
    LayoutRecords.put(json, table);
    if (table.retentionMs() != Serverless.DEFAULT_RETENTION_MS) {
      json.put("retention", table.retentionMs());
    }
    if (activation.nextExpiryMs() != 0) {
      json.put("nextExpiry", activation.nextExpiryMs());
    }
    if (table.historyFromMs() != 0) {
      json.put("historyFrom", table.historyFromMs());
    }
  }

  private static void write(TableDetails details, ObjectNode json) {
    json.put("unpublished", details.unpublishedVersion());
    TenantRecords.putTenancy(json, details.tenancy());
    DeploymentRecords.put(json, details.compute());
    if (details.keyRanges() != null) {
      json.put("keyRanges", Base64.getEncoder().encodeToString(details.keyRanges().encode()));
    }
    if (!details.balance().equals(BalancePolicy.OFF)) {
      json.put("moves", details.balance().moves()).put("splitBytes", details.balance().splitBytes())
          .put("splitOps", details.balance().splitOps());
    }
    if (details.readConsistency() != ReadConsistency.STRONG) {
      json.put("reads", details.readConsistency().name());
    }
    Lineage lineage = details.lineage();
    if (lineage != null) {
      ObjectNode origin = json.putObject("lineage").put("kind", lineage.kind().name())
          .put("name", lineage.sourceName())
          .put("id", lineage.sourceId()).put("location", lineage.location()).put("at", lineage.atMs());
      if (lineage.expiresAtMs() != 0) {
        origin.put("expires", lineage.expiresAtMs());
      }
      if (lineage.replaced()) {
        origin.put("replaced", true);
      }
    }
  }

  private static TableDetails details(JsonNode json) {
    return new TableDetails(json.has("lineage") ? lineage(json.get("lineage")) : null,
        json.path("unpublished").asLong(), TenantRecords.tenancy(json),
        json.has("keyRanges") ? KeyRanges.decode(Base64.getDecoder().decode(text(json, "keyRanges"))) : null,
        json.has("moves")
            ? new BalancePolicy(json.get("moves").asBoolean(), json.path("splitBytes").asLong(),
                json.path("splitOps").asLong())
            : BalancePolicy.OFF,
        ReadConsistency.valueOf(json.path("reads").asString(ReadConsistency.STRONG.name())),
        DeploymentRecords.compute(json));
  }

  private static Lineage lineage(JsonNode json) {
    return new Lineage(Lineage.Kind.valueOf(text(json, "kind")), text(json, "name"), json.path("id").asInt(),
        text(json, "location"), json.path("at").asLong(), json.path("expires").asLong(),
        json.path("replaced").asBoolean());
  }

  private static Serverless serverless(JsonNode json) {
    return new Serverless(json.path("wal").asInt(),
        new Serverless.Storage(json.path("storage").asInt(), json.path("generation").asLong(),
            text(json, "prefix")),
        json.path("suspendAfter").asLong(),
        new Activation(Phase.valueOf(text(json, "phase")), text(json, "error"), json.path("keys").asLong(),
            Bytes.of(Base64.getDecoder().decode(text(json, "waits"))), json.path("nextExpiry").asLong()),
        json.path("retention").asLong(Serverless.DEFAULT_RETENTION_MS), LayoutRecords.layout(json),
        LayoutRecords.scaling(json), json.path("historyFrom").asLong());
  }

  private static void write(SlotRange range, ArrayNode json) {
    json.add(range.from()).add(range.to()).add(range.epoch()).add(range.leader());
    if (range.isReplicated()) {
      range.replicas().forEach(json.addArray()::add);
      range.learners().forEach(json.addArray()::add);
      json.add(range.since());
    }
    if (range.isRaft()) {
      RaftRecords.write(range.asRaft(), json.addObject());
    }
  }

  private static SlotRange range(JsonNode json) {
    int from = json.get(0).asInt();
    int to = json.get(1).asInt();
    long epoch = json.get(2).asLong();
    int leader = json.get(3).asInt();
    return json.size() == 4
        ? new SlotRange(from, to, epoch, leader, List.of(leader))
        : new SlotRange(from, to, epoch, leader, numbers(json.get(4)), numbers(json.get(5)),
            json.get(6).asLong(), json.has(7) ? RaftRecords.placement(json.get(7)) : null);
  }

  static List<Integer> numbers(JsonNode json) {
    return json.valueStream().map(JsonNode::asInt).toList();
  }

  private static Replication replication(JsonNode json) {
    return new Replication(json.path("rs").asInt(1), acks(json.path("acks").asInt()),
        Replication.Log.valueOf(json.path("log").asString(Replication.Log.BINLOG.name())));
  }

  private static int number(Acks acks) {
    return acks.majority() ? MAJORITY : acks.followers();
  }

  private static Acks acks(int number) {
    return number == MAJORITY ? Acks.MAJORITY : Acks.of(number);
  }

  private static PreviousConfiguration earlier(JsonNode json) {
    return new PreviousConfiguration(json.get(0).asInt(), json.get(1).asInt(), numbers(json.get(3)),
        acks(json.get(2).asInt()));
  }

  static Bytes write(Attachment attachment) {
    return Bytes.of(TopologyCodec.encode(attachment).toByteArray());
  }

  static Attachment attachment(Bytes value) {
    try {
      return TopologyCodec.decode(AttachmentEntry.parseFrom(value.array()));
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException("the metadata store has an attachment that cannot be read", damaged);
    }
  }

  private static Map<AttachmentKind, Long> attached(JsonNode json) {
    Map<AttachmentKind, Long> versions = new TreeMap<>();
    json.properties().forEach(each -> AttachmentKind.of(each.getKey())
        .ifPresent(kind -> versions.put(kind, each.getValue().asLong())));
    return versions;
  }

  static TableRecord table(Bytes value) {
    JsonNode json = read(value);
    List<SlotRange> ranges = json.path("r").valueStream().map(Records::range).toList();
    return new TableRecord(json.path("id").asInt(), text(json, "n"), json.path("s").asInt(),
        TableState.valueOf(text(json, "st")), json.path("b").asBoolean(), text(json, "p"),
        CrossSlot.valueOf(json.path("x").asString(CrossSlot.REFUSE.name())), replication(json), ranges,
        json.path("at").asLong(), json.path("v").asLong(), attached(json.path("a")),
        json.path("e").valueStream().map(Records::earlier).toList(), json.path("c").asInt(),
        json.has("sl") ? serverless(json.get("sl")) : null,
        json.has("details") ? details(json.get("details")) : TableDetails.NONE);
  }

  static Bytes write(NodeRecord node) {
    NodeInfo info = node.info();
    ObjectNode json = JSON.createObjectNode().put("id", info.id()).put("host", info.host())
        .put("client", info.clientPort()).put("tls", info.tlsPort()).put("peer", info.peerPort())
        .put("admin", info.adminPort())
        .put("zone", info.zone()).put("store", node.storeId()).put("software", node.softwareVersion())
        .put("at", node.registeredAtMs()).put("leaving", node.leaving()).put("draining", node.draining())
        .put("started", node.startedAtMs())
        .put("registered", node.registeredVersion()).put("leads", node.leadsAfter());
    NodeProfile profile = info.profile();
    if (!profile.equals(NodeProfile.CLASSIC)) {
      ArrayNode roles = json.putObject("profile").put("name", profile.name())
          .put("service", profile.servicePort())
          .put("raft", profile.raftPort()).putArray("roles");
      profile.roles().forEach(role -> roles.add(role.name()));
      if (!profile.revision().isEmpty() || !profile.host().isEmpty()) {
        json.withObjectProperty("profile").put("revision", profile.revision()).put("host", profile.host());
      }
      if (profile.shared()) {
        json.withObjectProperty("profile").put("shared", true);
      }
    }
    return bytes(json);
  }

  private static NodeProfile profile(JsonNode json) {
    Set<NodeRole> roles = json.path("roles").valueStream().map(role -> NodeRole.valueOf(role.asString()))
        .collect(Collectors.toSet());
    return new NodeProfile(text(json, "name"), roles, json.path("service").asInt(),
        json.path("raft").asInt(), text(json, "revision"), text(json, "host"),
        json.path("shared").asBoolean(false));
  }

  static NodeRecord node(Bytes value) {
    JsonNode json = read(value);
    NodeInfo info = new NodeInfo(json.path("id").asInt(), text(json, "host"), json.path("client").asInt(),
        json.path("tls").asInt(), json.path("peer").asInt(), json.path("admin").asInt(), text(json, "zone"),
        json.has("profile") ? profile(json.get("profile")) : NodeProfile.CLASSIC);
    return new NodeRecord(info, text(json, "store"), text(json, "software"), json.path("at").asLong(),
        json.path("leaving").asBoolean(), json.path("draining").asBoolean(), json.path("started").asLong(),
        json.path("registered").asLong(),
        json.path("leads").asLong());
  }

  static Bytes write(JobRecord job) {
    ObjectNode json = JSON.createObjectNode().put("id", job.id()).put("kind", job.kind().name())
        .put("subject", job.subject()).put("name", job.name()).put("status", job.status().name())
        .put("error", job.error()).put("v", job.version()).put("cursor", job.cursor())
        .put("by", job.origin().by()).put("request", job.origin().requestId())
        .put("print", job.origin().fingerprint());
    ArrayNode steps = json.putArray("steps");
    job.steps().forEach(
        step -> steps.addArray().add(step.step().name()).add(step.startedAtMs()).add(step.finishedAtMs()));
    if (!job.moves().isEmpty()) {
      ArrayNode moves = json.putArray("moves");
      job.moves().forEach(move -> moves.addArray().add(move.table()).add(move.from()).add(move.to())
          .add(move.source()).add(move.target()).add(move.part().name()));
    }
    JobRecord.Owner owner = job.origin().owner();
    if (!owner.equals(JobRecord.Owner.OPERATOR)) {
      json.put("tenant", owner.tenant()).put("number", owner.number()).put("db", owner.database());
    }
    if (job.successor() != 0) {
      json.put("successor", job.successor());
    }
    if (job.kind().runsTask() || !job.task().values().isEmpty()) {
      write(job.task(), json.putObject("task"));
    }
    return bytes(json);
  }

  private static void write(TaskState task, ObjectNode json) {
    json.put("done", task.progress().done()).put("total", task.progress().total())
        .put("unit", task.progress().unit()).put("waiting", task.waiting());
    task.values().forEach(json.putObject("values")::put);
  }

  private static TaskState task(JsonNode json) {
    return new TaskState(texts(json.path("values")),
        new TaskState.Progress(json.path("done").asLong(), json.path("total").asLong(), text(json, "unit")),
        text(json, "waiting"));
  }

  static JobRecord job(Bytes value) {
    JsonNode json = read(value);
    List<StepTimes> steps = new ArrayList<>();
    for (JsonNode step : json.path("steps")) {
      steps.add(
          new StepTimes(JobStep.valueOf(step.get(0).asString()), step.get(1).asLong(), step.get(2).asLong()));
    }
    return new JobRecord(json.path("id").asLong(), JobKind.valueOf(text(json, "kind")),
        json.path("subject").asInt(), text(json, "name"), JobStatus.valueOf(text(json, "status")),
        text(json, "error"), steps, json.path("v").asLong(), json.path("cursor").asInt(),
        new Origin(text(json, "by"), text(json, "request"), text(json, "print"),
            new JobRecord.Owner(json.path("tenant").asInt(), json.path("number").asLong(),
                json.path("db").asInt())),
        json.path("moves").valueStream().map(Records::move).toList(), json.path("successor").asInt(),
        json.has("task") ? task(json.get("task")) : TaskState.NONE);
  }

  private static Move move(JsonNode json) {
    return new Move(json.get(0).asInt(), json.get(1).asInt(), json.get(2).asInt(), json.get(3).asInt(),
        json.get(4).asInt(), Move.Part.valueOf(json.get(5).asString()));
  }

  static Bytes write(TokenRecord token) {
    return bytes(JSON.createObjectNode().put("id", token.id()).put("name", token.name())
        .put("role", token.role().name()).put("sha256", token.sha256()).put("at", token.createdAtMs())
        .put("expires", token.expiresAtMs()));
  }

  static TokenRecord token(Bytes value) {
    JsonNode json = read(value);
    return new TokenRecord(json.path("id").asInt(), text(json, "name"), Role.valueOf(text(json, "role")),
        text(json, "sha256"), json.path("at").asLong(), json.path("expires").asLong());
  }

  static Bytes write(AccountRecord account) {
    return bytes(JSON.createObjectNode().put("name", account.name()).put("role", account.role().name())
        .put("p", account.passwordHash()).put("at", account.createdAtMs())
        .put("changed", account.changedAtMs()));
  }

  static AccountRecord account(Bytes value) {
    JsonNode json = read(value);
    return new AccountRecord(text(json, "name"), Role.valueOf(text(json, "role")), text(json, "p"),
        json.path("at").asLong(), json.path("changed").asLong());
  }

  static Bytes write(LoginRecord login) {
    return bytes(JSON.createObjectNode().put("id", login.id()).put("account", login.account())
        .put("token", login.token()).put("at", login.createdAtMs()).put("expires", login.expiresAtMs()));
  }

  static LoginRecord login(Bytes value) {
    JsonNode json = read(value);
    return new LoginRecord(text(json, "id"), text(json, "account"), json.path("token").asInt(),
        json.path("at").asLong(), json.path("expires").asLong());
  }

  static Bytes write(AuditRecord entry) {
    ObjectNode json = JSON.createObjectNode().put("id", entry.id()).put("at", entry.atMs())
        .put("by", entry.by())
        .put("from", entry.from()).put("do", entry.action()).put("what", entry.subject())
        .put("out", entry.outcome());
    entry.before().forEach(json.putObject("was")::put);
    entry.after().forEach(json.putObject("is")::put);
    return bytes(json);
  }

  static AuditRecord audit(Bytes value) {
    JsonNode json = read(value);
    return new AuditRecord(json.path("id").asLong(), json.path("at").asLong(), text(json, "by"),
        text(json, "from"), text(json, "do"), text(json, "what"), text(json, "out"), texts(json.path("was")),
        texts(json.path("is")));
  }

  private static SortedMap<String, String> texts(JsonNode json) {
    SortedMap<String, String> texts = new TreeMap<>();
    json.properties().forEach(each -> texts.put(each.getKey(), each.getValue().asString("")));
    return texts;
  }

  static Bytes bytes(ObjectNode json) {
    return Bytes.of(JSON.writeValueAsBytes(json));
  }

  static JsonNode read(Bytes value) {
    return JSON.readTree(value.array());
  }

  private static String text(JsonNode json, String field) {
    return json.path(field).asString("");
  }
}
