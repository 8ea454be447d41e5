package io.pika.manager.rest;

import io.pika.manager.rest.monitoring.WebhooksApi;
import io.pika.manager.monitoring.webhook.AlertWebhooks;
import io.grpc.StatusRuntimeException;
import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpResponseException;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.pika.core.model.PasswordHash;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.standby.StandbyRounds;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.monitoring.history.Recorder;
import io.pika.manager.rest.access.AccountsApi;
import io.pika.manager.rest.access.AuditApi;
import io.pika.manager.rest.access.Callers;
import io.pika.manager.rest.access.SessionApi;
import io.pika.manager.rest.access.Standby;
import io.pika.manager.rest.access.TenantGate;
import io.pika.manager.rest.access.TokensApi;
import io.pika.manager.rest.backup.BackupPolicyApi;
import io.pika.manager.rest.backup.BackupsApi;
import io.pika.manager.rest.backup.MetadataRecoveryApi;
import io.pika.manager.rest.backup.ObjectStoreApi;
import io.pika.manager.rest.backup.RecoveryApi;
import io.pika.manager.rest.cluster.ClusterApi;
import io.pika.manager.rest.cluster.ManagerProcess;
import io.pika.manager.rest.cluster.RegionsApi;
import io.pika.manager.rest.cluster.RevisionsApi;
import io.pika.manager.rest.cluster.StandbyApi;
import io.pika.manager.rest.cluster.UpgradeApi;
import io.pika.manager.rest.data.ConnectionApi;
import io.pika.manager.rest.data.DataApi;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.rest.http.Entrance;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Passwords;
import io.pika.manager.rest.job.JobsApi;
import io.pika.manager.rest.monitoring.EventsApi;
import io.pika.manager.rest.monitoring.HistoryApi;
import io.pika.manager.rest.monitoring.ManagerMetrics;
import io.pika.manager.rest.node.FailoverApi;
import io.pika.manager.rest.node.KeysApi;
import io.pika.manager.rest.node.MovesApi;
import io.pika.manager.rest.node.NodesApi;
import io.pika.manager.rest.node.RestartApi;
import io.pika.manager.rest.node.SlowLogApi;
import io.pika.manager.rest.serverless.BranchesApi;
import io.pika.manager.rest.serverless.LayoutApi;
import io.pika.manager.rest.serverless.ReshardApi;
import io.pika.manager.rest.serverless.ScalingApi;
import io.pika.manager.rest.serverless.ServerlessApi;
import io.pika.manager.rest.serverless.TestBranchesApi;
import io.pika.manager.rest.sso.IdentityProvider;
import io.pika.manager.rest.sso.SignOnApi;
import io.pika.manager.rest.table.RaftApi;
import io.pika.manager.rest.table.RangesApi;
import io.pika.manager.rest.table.TablesApi;
import io.pika.manager.rest.table.UsersApi;
import io.pika.manager.rest.table.VerificationApi;
import io.pika.manager.rest.tenant.EncryptionApi;
import io.pika.manager.rest.tenant.TenantsApi;
import io.pika.manager.rest.tenant.UsageApi;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The HTTP server. Every route but health and documentation stands in one table with the role it needs; who asks is
 * found out before anything else of the request is looked at.
 */
public final class RestServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestServer.class);
  private static final String BEGAN = "began-nanos";

  private final Supplier<@Nullable Term> terms;
  private final Standby standby;
  private final LongSupplier nowMs;
  private final ManagerMetrics metrics;
  private final JvmGcMetrics garbageCollection;
  private final Documentation documentation = new Documentation();
  private final Console console = new Console("/console");
  private final HistoryApi history;
  private final EventsApi events;
  private final TenantGate tenants;
  private final StandbyRounds standbyRounds;
  private final AlertWebhooks webhooks;
  private final List<Route> routes;
  private final Javalin server;
  private volatile Supplier<List<String>> problems = List::of;

  /**
   * Where it listens, and what it is made of.
   *
   * @param hashesAtATime how many cores the slow hashes of passwords may take
   * @param hashIterations how slow they are; fewer than usual are for tests
   * @param grafana where the console finds curves; empty: nowhere
   * @param signOn null: no single sign-on
   */
  public record Options(Entrance entrance, String version, int hashesAtATime, int hashIterations,
      ManagerProcess self, String grafana, @Nullable IdentityProvider signOn) {
    public Options(Entrance entrance, String version, int hashesAtATime, ManagerProcess self) {
      this(entrance, version, hashesAtATime, PasswordHash.iterations(), self, "", null);
    }

    public Options withGrafana(String url) {
      return new Options(entrance, version, hashesAtATime, hashIterations, self, url, signOn);
    }

    public Options withSignOn(@Nullable IdentityProvider provider) {
      return new Options(entrance, version, hashesAtATime, hashIterations, self, grafana, provider);
    }
  }

  /**
   * Listens; a RuntimeException with the cause when it cannot.
   *
   * @param standby what there is to know while another one leads
   */
  public RestServer(Options options, Supplier<@Nullable Term> terms, Standby standby,
      Recorder recorder, NodeChannels channels, SecureRandom random,
      LongSupplier nowMs) {
    this.terms = terms;
    this.standby = standby;
    this.nowMs = nowMs;
    this.metrics = new ManagerMetrics(terms, recorder::alerts);
    this.garbageCollection = metrics.bindGarbageCollection();
    this.history = new HistoryApi(recorder, nowMs);
    this.events = new EventsApi(terms, history);
    this.tenants = new TenantGate(random, nowMs);
    this.standbyRounds = new StandbyRounds(terms, channels, nowMs);
    metrics.add(standbyRounds);
    this.webhooks = new AlertWebhooks(options.self().url(), nowMs);
    recorder.onAlerts(webhooks::update);
    metrics.add(webhooks);
    this.routes = List.copyOf(table(options, channels, random));
    this.server = Javalin.create(config -> configure(config, options));
    server.start();
  }

  /** The one table of routes. */
  private List<Route> table(Options options, NodeChannels channels, SecureRandom random) {
    List<Route> all = new ArrayList<>();
    ClusterApi cluster = new ClusterApi(options.version(), options.self(), options.grafana());
    all.addAll(cluster.routes());
    all.addAll(events.routes(cluster));
    all.addAll(history.routes());
    all.addAll(new WebhooksApi(webhooks, random).routes());
    all.addAll(new NodesApi().routes());
    all.addAll(new KeysApi().routes());
    all.addAll(new SlowLogApi().routes());
    Passwords passwords = new Passwords(random, options.hashesAtATime(), options.hashIterations());
    all.addAll(new TablesApi(passwords).routes());
    all.addAll(new TenantsApi(passwords).routes());
    all.addAll(new ServerlessApi().routes());
    all.addAll(new LayoutApi().routes());
    all.addAll(new BranchesApi(passwords, channels, nowMs).routes());
    all.addAll(new ReshardApi(nowMs).routes());
    all.addAll(new TestBranchesApi(passwords, random, nowMs).routes());
    all.addAll(new RecoveryApi(channels).routes());
    all.addAll(new MetadataRecoveryApi(channels, nowMs).routes());
    all.addAll(new BackupsApi(passwords, nowMs).routes());
    all.addAll(new BackupPolicyApi(nowMs).routes());
    all.addAll(new ObjectStoreApi().routes());
    all.addAll(new UpgradeApi().routes());
    all.addAll(new EncryptionApi().routes());
    all.addAll(new RevisionsApi().routes());
    all.addAll(new RegionsApi().routes());
    all.addAll(new StandbyApi(standbyRounds, nowMs).routes());
    all.addAll(new UsersApi(passwords).routes());
    all.addAll(new ConnectionApi(passwords).routes());
    all.addAll(new DataApi().routes());
    all.addAll(new FailoverApi().routes());
    all.addAll(new VerificationApi(nowMs).routes());
    all.addAll(new JobsApi().routes());
    all.addAll(new MovesApi().routes());
    all.addAll(new RangesApi().routes());
    all.addAll(new RaftApi().routes());
    all.addAll(new ScalingApi().routes());
    all.addAll(new RestartApi(options.self()).routes());
    all.addAll(new TokensApi(random, nowMs).routes());
    all.addAll(new AccountsApi(passwords).routes());
    all.addAll(new AuditApi().routes());
    all.addAll(new UsageApi(nowMs, channels).routes());
    SessionApi sessions = new SessionApi(new Passwords(random, 1, options.hashIterations()), random, nowMs);
    all.addAll(sessions.routes());
    all.addAll(new SignOnApi(options.signOn(), sessions, random).routes());
    return all;
  }

  private void configure(JavalinConfig config, Options options) {
    config.startup.showJavalinBanner = false;
    config.startup.showOldJavalinVersionWarning = false;
    config.concurrency.useVirtualThreads = true;
    config.http.prefer405over404 = true;
    options.entrance().configure(config);
    config.routes.before(context -> {
      context.attribute(BEGAN, System.nanoTime());
      SecurityHeaders.add(context);
    });
    config.routes.get("/health", this::health);
    config.routes.get("/ready", this::ready);
    config.routes.get("/metrics", this::scrape);
    config.routes.get("/api/openapi.yaml", documentation::openApi);
    config.routes.get("/api/docs", documentation::page);
    config.routes.get("/api/docs/{file}", documentation::file);
    for (Route route : routes) {
      config.routes.addHttpHandler(route.method(), route.path(), checked(route));
    }
    config.routes.exception(ApiError.class, (error, context) -> answer(context, error));
    config.routes.exception(HttpResponseException.class, (error, context) -> {
      if (MisdirectedCommands.matches(context)) {
        MisdirectedCommands.answer(context, terms.get());
      } else if (error.getStatus() != 404 || !sendConsole(context)) {
        answer(context, ofJavalin(error));
      }
    });
    config.routes.exception(StatusRuntimeException.class, (error, context) -> answer(context,
        new ApiError(503, "storage_unavailable", NodeChannels.describe(error),
            "check the storage servers with: pika serverless")));
    config.routes.exception(InterruptedException.class, (stopping, context) -> answer(context,
        new ApiError(503, "stopping", "the manager is stopping", "try again in a second")));
    config.routes.exception(Exception.class, (bug, context) -> {
      LOG.error("internal error in {} {}", context.method(), route(context), bug);
      answer(context,
          new ApiError(500, "internal", "internal error in the manager", "see the manager's log"));
    });
    config.routes.after(this::measure);
  }

  private Handler checked(Route route) {
    return context -> {
      Term term = terms.get();
      if (term == null) {
        sendOn(context);
        return;
      }
      Role role = route.role();
      Caller caller = role == null
          ? Caller.nobody(Entrance.address(context))
          : Callers.of(context, term, nowMs.getAsLong());
      if (role != null && !caller.role().includes(role)) {
        LOG.warn("{} from {} may not {} {}", caller.author().by(), caller.address(), route.method(),
            route.path());
        throw new ApiError(403, "forbidden", "the role " + Views.word(caller.role()) + " may not do this",
            "it requires the role " + Views.word(role));
      }
      Call call = new Call(context, term, caller);
      if (caller.isTenant()) {
        tenants.handle(route, call);
      } else {
        route.handler().handle(call);
      }
    };
  }

  private static ApiError notLeading(String leader) {
    return leader.isEmpty()
        ? new ApiError(503, "not_leading", "this manager is not the leader", "try again in a second")
        : new ApiError(307, "not_leading", "the leader is the manager at " + leader,
            "send the request there");
  }

  /**
   * Everything but health is the leader's: this one has no state, not even tokens. 307 keeps method and body; whoever
   * follows it to another host has to send the token again, which most clients do not do unasked.
   */
  private void sendOn(Context context) {
    String leader = standby.leader();
    ApiError error = notLeading(leader);
    if (!leader.isEmpty()) {
      String query = context.queryString();
      context.header("Location", leader + context.req().getRequestURI() + (query == null ? "" : "?" + query));
    }
    answer(context, error);
  }

  /** A page of a manager that stands by would find nothing to ask: its place is at the one that leads. */
  private boolean sendConsole(Context context) {
    boolean reads = context.method() == HandlerType.GET || context.method() == HandlerType.HEAD;
    if (!reads || context.path().equals("/api") || context.path().startsWith("/api/")) {
      return false;
    }
    if (Console.isPage(context) && terms.get() == null && !standby.leader().isEmpty()) {
      sendOn(context);
      return true;
    }
    return console.send(context);
  }

  /** That the process answers, and who leads. */
  private void health(Context context) {
    boolean leading = terms.get() != null;
    ObjectNode json = Call.object().put("status", "up").put("leading", leading);
    String leader = leading ? "" : standby.leader();
    if (!leader.isEmpty()) {
      json.put("leader", leader);
    }
    Call.write(context, 200, json);
  }

  /** That it does its work: leads, or stands by for another one that does. */
  private void ready(Context context) {
    // The causes can name accounts and addresses, and this route needs no token.
    if (!problems.get().isEmpty()) {
      Call.write(context, 503, Call.object().put("status", "control loops failing"));
      return;
    }
    boolean leading = terms.get() != null;
    String leader = leading ? "" : standby.leader();
    ObjectNode json = Call.object().put("status",
        leading ? "ready" : leader.isEmpty() ? "not leading" : "standby");
    if (!leader.isEmpty()) {
      json.put("leader", leader);
    }
    Call.write(context, leading || !leader.isEmpty() ? 200 : 503, json);
  }

  /** Not sent on: the numbers are this process's, also while another one leads. */
  private void scrape(Context context) {
    Term term = terms.get();
    if (term == null) {
      Callers.checkToken(context, standby, nowMs.getAsLong());
    } else if (Callers.of(context, term, nowMs.getAsLong()).isTenant()) {
      throw ApiError.operatorsOnly();
    }
    context.contentType("text/plain; version=0.0.4; charset=utf-8")
        .result(term == null ? metrics.textOfStandby(standby.leader()) : metrics.text());
  }

  private static void answer(Context context, ApiError error) {
    if (error.status() == 401) {
      context.header("WWW-Authenticate", "Bearer");
    }
    Call.write(context, error.status(), Call.object().put("code", error.code())
        .put("message", String.valueOf(error.getMessage())).put("hint", error.hint()));
  }

  private static ApiError ofJavalin(HttpResponseException error) {
    return switch (error.getStatus()) {
      case 404 -> new ApiError(404, "not_found", "there is no such route", "/api/docs lists the routes");
      case 405 -> new ApiError(405, "method_not_allowed", "the route does not support this method",
          "/api/docs lists the routes");
      case 413 -> new ApiError(413, "body_too_large", "the request body is too large", "");
      default -> new ApiError(error.getStatus(), "refused", String.valueOf(error.getMessage()), "");
    };
  }

  private void measure(Context context) {
    Long began = context.attribute(BEGAN);
    if (began != null) {
      metrics.request(route(context), context.method().toString(), context.statusCode(),
          Duration.ofNanos(System.nanoTime() - began));
    }
  }

  /** The route's pattern, never the path: paths are as many as callers make up. */
  private static String route(Context context) {
    var endpoint = context.endpoints().lastHttpEndpoint();
    return endpoint == null || endpoint.method == HandlerType.BEFORE || endpoint.method == HandlerType.AFTER
        ? "unknown"
        : endpoint.path;
  }

  List<Route> routes() {
    return routes;
  }

  /** The caller runs them. */
  public StandbyRounds standbyRounds() {
    return standbyRounds;
  }

  /** The manager is not ready while the list has entries. */
  public void readyUnless(Supplier<List<String>> current) {
    problems = current;
  }

  /** Adds meters to the metrics page. */
  public void export(MeterBinder meters) {
    metrics.add(meters);
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    events.close();
    server.stop();
    garbageCollection.close();
  }
}
