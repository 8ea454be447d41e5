package io.pika.manager.monitoring.webhook;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.manager.control.Term;
import io.pika.manager.monitoring.history.AlertBook;
import io.pika.manager.plan.Alert;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.Webhook;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells each webhook when its alerts fire and resolve, with one delivery at a time. A new leader repeats those that are firing. */
public final class AlertWebhooks implements MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(AlertWebhooks.class);

  /**
   * Of the current leader's deliveries.
   *
   * @param deliveredAtMs 0 if there was none
   * @param error of the last attempt; empty after a success
   */
  public record Status(long deliveredAtMs, String error) {}

  private final String managerUrl;
  private final LongSupplier nowMs;
  private final Map<Webhook, Receiver> receivers = new ConcurrentHashMap<>();
  private final LongAdder delivered = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private @Nullable Term lastTerm;

  public AlertWebhooks(String managerUrl, LongSupplier nowMs) {
    this.managerUrl = managerUrl;
    this.nowMs = nowMs;
  }

  /** Starts the deliveries that are due. For one thread; does not block. */
  public void update(Term term, List<AlertBook.Standing> listed) {
    List<Webhook> webhooks = term.state().cluster().webhooks();
    receivers.keySet().retainAll(term.equals(lastTerm) ? webhooks : List.of());
    lastTerm = term;
    if (webhooks.isEmpty()) {
      return;
    }
    long now = nowMs.getAsLong();
    Map<Alert.Subject, AlertBook.Standing> all = new LinkedHashMap<>();
    listed.forEach(each -> all.put(each.alert().subject(), each));
    term.metering().alerts().all()
        .forEach(alert -> all.putIfAbsent(alert.subject(), new AlertBook.Standing(alert, now)));
    for (Webhook webhook : webhooks) {
      Receiver receiver = receivers.computeIfAbsent(webhook, Receiver::new);
      receiver
          .next(webhook.tenant() == Webhook.ALL ? all : ofTenant(all, webhook.tenant()), term.state(),
              managerUrl, now)
          .ifPresent(delivery -> Thread.ofVirtual().name("webhook").start(() -> deliver(receiver, delivery)));
    }
  }

  private static Map<Alert.Subject, AlertBook.Standing> ofTenant(Map<Alert.Subject, AlertBook.Standing> all,
      int tenant) {
    Map<Alert.Subject, AlertBook.Standing> own = new LinkedHashMap<>();
    all.forEach((subject, standing) -> {
      if (subject.tenant() == tenant) {
        own.put(subject, standing);
      }
    });
    return own;
  }

  private void deliver(Receiver receiver, Delivery delivery) {
    String failure = "the delivery was aborted";
    try {
      failure = attempt(delivery);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } finally {
      receiver.attempted(failure, nowMs.getAsLong());
    }
  }

  private String attempt(Delivery delivery) throws InterruptedException {
    String failure = delivery.attempt(nowMs.getAsLong());
    if (failure.isEmpty()) {
      delivered.increment();
    } else {
      failed.increment();
      LOG.warn("a delivery to {} failed: {}", delivery.webhook(), failure);
    }
    return failure;
  }

  /** Sends an alert named {@code test} once, and returns why that has failed, or an empty text. */
  public String test(Webhook webhook, ClusterState state) throws InterruptedException {
    return attempt(new Delivery(webhook,
        Payloads.of(webhook, List.of(Notice.test(state, nowMs.getAsLong())), managerUrl)));
  }

  public Status status(Webhook webhook) {
    Receiver receiver = receivers.get(webhook);
    return receiver == null ? new Status(0, "") : receiver.status();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder("pika_webhook_deliveries", delivered, LongAdder::sum)
        .description("Deliveries that a webhook accepted").register(registry);
    FunctionCounter.builder("pika_webhook_failures", failed, LongAdder::sum)
        .description("Failed attempts to deliver to a webhook").register(registry);
  }
}
