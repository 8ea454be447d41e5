package io.pika.manager.rest.monitoring;

import io.pika.manager.control.Term;
import io.pika.manager.monitoring.history.Occurrence;
import io.pika.manager.rest.cluster.ClusterApi;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.http.TenantPermits;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.state.access.Role;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as it changes, as server-sent events: first the whole picture, then what is new, at most twice a second. A stream
 * ends after some minutes, so that who may read is asked again; browsers open the next one by themselves. A client that takes
 * nothing is dropped by the server's idle timeout.
 */
public final class EventsApi implements AutoCloseable {
  private static final int MOST_STREAMS = 64;
  private static final long LOOK_MS = 500;
  private static final long PING_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long LONGEST_NANOS = Duration.ofMinutes(5).toNanos();

  private final Supplier<@Nullable Term> terms;
  private final HistoryApi history;
  private final TenantPermits operatorStreams = new TenantPermits(MOST_STREAMS, MOST_STREAMS);
  private final TenantPermits tenantStreams = new TenantPermits(8, 1024);
  private final CountDownLatch closing = new CountDownLatch(1);

  public EventsApi(Supplier<@Nullable Term> terms, HistoryApi history) {
    this.terms = terms;
    this.history = history;
  }

  public List<Route> routes(ClusterApi cluster) {
    return List.of(Route.get("/api/v1/events", Role.VIEWER, call -> stream(call, cluster)).forTenants());
  }

  private void stream(Call call, ClusterApi cluster) throws InterruptedException {
    call.allowQuery();
    TenantPermits streams = call.caller().isTenant() ? tenantStreams : operatorStreams;
    if (!streams.tryAcquire(call.caller().tenant())) {
      throw new ApiError(503, "too_many_streams",
          "the limit of " + MOST_STREAMS + " event streams is reached",
          "close one, or poll the other routes");
    }
    try {
      Supplier<List<LivePicture.Event>> source = call.caller().isTenant()
          ? new TenantEvents(CallerViews.of(call), history, toldUpTo(call))::poll
          : new LivePicture(CallerViews.of(call), cluster::view, history, toldUpTo(call))::look;
      write(call, call.events(), source);
    } catch (IOException left) {
      // the client is gone, which is how most streams end
    } finally {
      streams.release(call.caller().tenant());
    }
  }

  /** Browsers say it when they come back. Who is new has read what there was, or does so now. */
  private long toldUpTo(Call call) {
    String lastEventId = call.header("Last-Event-ID");
    if (lastEventId.matches("\\d{1,18}")) {
      return Long.parseLong(lastEventId);
    }
    return call.caller().isTenant()
        ? history.timelineOfTenant(CallerViews.of(call)).stream().mapToLong(Occurrence::id).max().orElse(0)
        : history.newestOccurrence();
  }

  private void write(Call call, OutputStream out, Supplier<List<LivePicture.Event>> source)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long written = begun;
    out.write(bytes("retry: 1000\n\n"));
    do {
      List<LivePicture.Event> events = source.get();
      for (LivePicture.Event event : events) {
        out.write(
            bytes("event: " + event.name() + "\nid: " + event.id() + "\ndata: " + event.data() + "\n\n"));
      }
      long now = System.nanoTime();
      if (now - written > PING_NANOS) {
        out.write(bytes("event: ping\ndata: {}\n\n"));
        written = now;
      }
      out.flush();
    } while (System.nanoTime() - begun < LONGEST_NANOS && !closing.await(LOOK_MS, TimeUnit.MILLISECONDS)
        && call.term().equals(terms.get()) && call.caller().isStillLetIn(call.term().state()));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    closing.countDown();
  }
}
