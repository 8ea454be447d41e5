package io.pika.manager.rest.tenant;

import io.pika.core.meta.MetadataException;
import io.pika.core.model.TenantNames;
import io.pika.manager.control.usage.Amounts;
import io.pika.manager.control.usage.Budget;
import io.pika.manager.control.usage.HourlyUsage;
import io.pika.manager.control.usage.Metering;
import io.pika.manager.control.usage.Prices;
import io.pika.manager.control.usage.UsageReport;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.usagearchive.UsageArchive;
import io.pika.manager.monitoring.status.Tiering;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.rules.FeatureLevels;
import io.pika.manager.state.table.TableRecord;
import java.io.IOException;
import java.io.Writer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Hourly usage as JSON and CSV, and a tenant's month. See docs/usage.md. */
public final class UsageApi {
  private static final Logger LOG = LoggerFactory.getLogger(UsageApi.class);
  private static final String CSV_HEADER = "hour,tenant,table,request_units,compute_seconds,stored_byte_hours,egress_bytes,cost";
  private static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");

  private final LongSupplier nowMs;
  private final NodeChannels channels;

  public UsageApi(LongSupplier nowMs, NodeChannels channels) {
    this.nowMs = nowMs;
    this.channels = channels;
  }

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/usage", Role.VIEWER, this::json).forTenants(),
        Route.get("/api/v1/usage.csv", Role.VIEWER, this::csv).forTenants(),
        Route.get("/api/v1/usage/month", Role.VIEWER, UsageApi::month).forTenants());
  }

  /** A report is complete before its first byte is sent, so only the client's connection can cut it short. */
  private void json(Call call) throws InterruptedException {
    HourlyUsage.Query query = query(call);
    Prices prices = metering(call).options().prices();
    try (UsageReport report = report(call, query); Writer out = call.answerText("application/json")) {
      out.write("{\"from\":\"" + Instant.ofEpochMilli(query.fromMs()) + "\",\"to\":\""
          + Instant.ofEpochMilli(query.toMs()) + "\",\"items\":[");
      Amounts total = Amounts.ZERO;
      String separator = "";
      for (HourlyUsage.Row row : report) {
        ObjectNode item = Call.object().put("hour", row.hour().toString()).put("tenant", row.tenant())
            .put("table", row.table());
        put(item, row.used(), prices);
        out.write(separator + Call.JSON.writeValueAsString(item));
        separator = ",";
        total = total.plus(row.used());
      }
      ObjectNode sum = Call.object();
      put(sum, total, prices);
      out.write("],\"total\":" + Call.JSON.writeValueAsString(sum) + ",\"currency\":\"" + prices.currency()
          + "\"}");
    } catch (IOException disconnected) {
      LOG.debug("cannot send a usage report: {}", disconnected.getMessage());
    }
  }

  private static void put(ObjectNode view, Amounts used, Prices prices) {
    view.put("requestUnits", used.requestUnits()).put("computeSeconds", used.computeMs() / 1000.0)
        .put("capacityUnitSeconds", used.capacityUnitMs() / 1000.0)
        .put("storedByteHours", Math.round(used.storedByteHours())).put("egressBytes", used.egressBytes())
        .put("cost", Math.rint(prices.cost(used) * 1e9) / 1e9)
        .put("storeWrites", used.storeWrites()).put("storeReads", used.storeReads())
        .put("storeCost", Math.rint(prices.storeCost(used) * 1e9) / 1e9);
  }

  private void csv(Call call) throws InterruptedException {
    Prices prices = metering(call).options().prices();
    // Programs that read the file may rely on its number of columns.
    boolean withStore = call.flag("storeRequests");
    try (UsageReport report = report(call, query(call))) {
      call.answerHeader("Content-Disposition", "attachment; filename=\"usage.csv\"");
      try (Writer out = call.answerText("text/csv; charset=utf-8")) {
        out.write(CSV_HEADER + (withStore ? ",store_writes,store_reads,store_cost\r\n" : "\r\n"));
        for (HourlyUsage.Row row : report) {
          Amounts used = row.used();
          out.write(String.format(Locale.ROOT, "%s,%s,%s,%d,%.3f,%.0f,%d,%.9f", row.hour(),
              csvText(row.tenant()), csvText(row.table()), used.requestUnits(), used.computeMs() / 1000.0,
              used.storedByteHours(), used.egressBytes(), prices.cost(used)));
          out.write(withStore
              ? String.format(Locale.ROOT, ",%d,%d,%.9f\r\n", used.storeWrites(), used.storeReads(),
                  prices.storeCost(used))
              : "\r\n");
        }
      }
    } catch (IOException disconnected) {
      LOG.debug("cannot send a usage report: {}", disconnected.getMessage());
    }
  }

  /** A spreadsheet would evaluate a cell that starts like a formula or a number, so such a cell gets an apostrophe. */
  static String csvText(String text) {
    String cell = text.isEmpty() || Character.isLetter(text.charAt(0)) ? text : "'" + text;
    return cell.matches("[\\w'.-]*") ? cell : '"' + cell.replace("\"", "\"\"") + '"';
  }

  private static void month(Call call) {
    call.allowQuery("tenant");
    TenantRecord tenant = Lookup.tenant(call,
        Objects.requireNonNullElse(call.query("tenant"), call.caller().tenantName()));
    Metering metering = metering(call);
    Budget budget = metering.budget(tenant).orElseThrow(UsageApi::loading);
    ObjectNode body = Call.object().put("tenant", tenant.name())
        .put("month",
            YearMonth.from(Instant.ofEpochMilli(budget.monthStartMs()).atOffset(ZoneOffset.UTC)).toString())
        .put("storedBytes", budget.storedBytes()).put("allowancePercent", budget.allowancePercent())
        .put("spendPercent", budget.spendPercent()).put("throttled", budget.isExhausted())
        .put("baselineRequestUnitsPerSecond", metering.options().baselineRate());
    body.put("currency", metering.options().prices().currency()).put("historyBytes",
        Tiering.historyBytesOfTenant(call.term(), tenant.id()));
    put(body.putObject("total"), budget.used(), metering.options().prices());
    ArrayNode alerts = body.putArray("alerts");
    metering.alerts().of(tenant.id())
        .forEach(alert -> alerts.addObject().put("code", Views.word(alert.code()))
            .put("severity", Views.word(alert.code().severity())).put("text", alert.text())
            .put("hint", alert.hint()));
    call.answer(200, body);
  }

  private static Metering metering(Call call) {
    if (!call.term().metering().isAvailable()) {
      throw ApiError.of(FeatureLevels.notFinalized("usage reports"));
    }
    return call.term().metering();
  }

  private static ApiError loading() {
    return new ApiError(503, "usage_unavailable", "usage cannot be read from the metadata store now",
        "try again in a second");
  }

  private UsageReport report(Call call, HourlyUsage.Query query) throws InterruptedException {
    try {
      return metering(call).hourly(query, UsageArchive.of(call.term(), channels))
          .orElseThrow(() -> ApiError.badRequest("too_many_rows",
              "the result has more than " + HourlyUsage.MAX_ROWS + " rows, or too many tables",
              "ask for a shorter period or one tenant"));
    } catch (MetadataException unavailable) {
      throw new ApiError(503, "usage_unavailable", "usage cannot be read now: " + unavailable.getMessage(),
          "try again in a second");
    } catch (IOException unreadable) {
      throw new ApiError(503, "usage_archive_unavailable",
          "older usage cannot be read from the object store: " + unreadable.getMessage(),
          "check the storage servers with: pika serverless");
    }
  }

  private HourlyUsage.Query query(Call call) {
    call.allowQuery("tenant", "table", "by", "from", "to", "storeRequests");
    String by = Objects.requireNonNullElse(call.query("by"), "tenant");
    if (!by.equals("tenant") && !by.equals("table")) {
      throw ApiError.badRequest("invalid_parameter", "by must be tenant or table", "");
    }
    Instant to = time(call, "to",
        Instant.ofEpochMilli(nowMs.getAsLong()).truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1)));
    Instant from = time(call, "from", to.minus(Duration.ofDays(1)));
    if (!from.isBefore(to)) {
      throw ApiError.badRequest("invalid_parameter", "from must be earlier than to", "");
    }
    TenantRecord tenant = tenant(call);
    String name = call.query("table");
    if (name == null) {
      return new HourlyUsage.Query(tenant == null ? null : tenant.id(), null,
          by.equals("table") ? HourlyUsage.Grouping.TABLE : HourlyUsage.Grouping.TENANT, from.toEpochMilli(),
          to.toEpochMilli());
    }
    boolean needsPrefix = !call.caller().isTenant() && !TenantNames.isQualified(name);
    TableRecord table = Lookup.table(call,
        tenant != null && needsPrefix ? TenantNames.qualify(tenant.name(), name) : name);
    if (tenant != null && tenant.id() != table.tenant()) {
      throw Lookup.tableNotFound(name);
    }
    return new HourlyUsage.Query(table.tenant(), table.id(), HourlyUsage.Grouping.TABLE, from.toEpochMilli(),
        to.toEpochMilli());
  }

  /** Null if an operator asks for all tenants. */
  private static @Nullable TenantRecord tenant(Call call) {
    String name = call.query("tenant");
    if (name != null) {
      return Lookup.tenant(call, name);
    }
    return call.caller().isTenant() ? Lookup.callerTenant(call) : null;
  }

  private static Instant time(Call call, String parameter, Instant otherwise) {
    String text = call.query(parameter);
    if (text == null) {
      return otherwise;
    }
    try {
      Instant time = Instant.parse(text.contains("T") ? text : text + "T00:00:00Z");
      if (!time.isBefore(Instant.EPOCH) && time.isBefore(LATEST)) {
        return time;
      }
    } catch (DateTimeException invalid) {
      // Refused below.
    }
    throw ApiError.badRequest("invalid_parameter", parameter + " is not a valid time",
        "use 2027-01-31 or 2027-01-31T12:00:00Z");
  }
}
