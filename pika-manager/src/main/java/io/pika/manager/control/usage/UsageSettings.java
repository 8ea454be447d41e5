package io.pika.manager.control.usage;

import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.settings.SettingsSpec;
import java.time.Duration;
import java.util.function.ToDoubleFunction;

/** The manager's settings for metering. */
public final class UsageSettings {
  public static final Setting<Duration> INTERVAL = Setting.duration("usage-interval", "10s",
      "How often usage is written to the metadata store. A crashed node loses at most this much of it.")
      .between("1s", "10m").since("0.2");
  public static final Setting<Duration> RETENTION = Setting
      .duration("usage-retention", "35d", "How long hourly usage is kept.").between("1d", "400d")
      .since("0.2");
  public static final Setting<Integer> BASELINE = Setting.integer("baseline-request-units", 100,
      "Request units per second for a tenant that has reached its monthly allowance or spend limit.")
      .between("1", "1000000000").since("0.2");
  public static final Setting<Long> MAX_TABLE_SIZE = Setting.bytes("max-table-size", "10tb",
      "Live data at which a serverless table refuses commands that add data.").between("1mb", "10tb")
      .since("0.4");
  public static final Setting<String> CURRENCY = Setting
      .string("price-currency", "USD", "Currency of the prices and spend limits. It only labels them.")
      .check(code -> code.matches("[A-Z]{3}"), "a code such as EUR").since("0.3");
  public static final Setting<String> REQUEST_PRICE = price("price-million-request-units", "0.20",
      "Price of one million request units.").since("0.2");
  public static final Setting<String> COMPUTE_PRICE = price("price-compute-hour", "0.10",
      "Price of one compute node for one hour.").since("0.2");
  public static final Setting<String> STORAGE_PRICE = price("price-stored-gb-month", "0.25",
      "Price of storing 1 GiB for 730 hours.").since("0.2");
  public static final Setting<String> EGRESS_PRICE = price("price-egress-gb", "0.05",
      "Price of sending 1 GiB to clients.").since("0.2");

  public static final Setting<String> STORE_WRITE_PRICE = price("price-million-store-writes", "5.00",
      "What the object store charges for one million PUT and LIST requests. Shown with the usage, and not billed.")
      .since("0.3");
  public static final Setting<String> STORE_READ_PRICE = price("price-million-store-reads", "0.40",
      "What the object store charges for one million GET requests.").since("0.3");

  private UsageSettings() {}

  private static Setting<String> price(String name, String defaultValue, String doc) {
    return Setting.string(name, defaultValue, doc).check(text -> text.matches("\\d{1,9}(\\.\\d{1,9})?"),
        "a decimal number such as 0.25");
  }

  public static Metering.Options defaults() {
    return read(
        Settings.of(SettingsSpec.of("pika-manager", INTERVAL, RETENTION, BASELINE, CURRENCY, REQUEST_PRICE,
            COMPUTE_PRICE, STORAGE_PRICE, EGRESS_PRICE, STORE_WRITE_PRICE, STORE_READ_PRICE,
            MAX_TABLE_SIZE)));
  }

  public static Metering.Options read(Settings settings) {
    ToDoubleFunction<Setting<String>> price = setting -> Double.parseDouble(settings.get(setting));
    return new Metering.Options(settings.get(INTERVAL), settings.get(RETENTION), settings.get(BASELINE),
        new Prices(price.applyAsDouble(REQUEST_PRICE), price.applyAsDouble(COMPUTE_PRICE),
            price.applyAsDouble(STORAGE_PRICE), price.applyAsDouble(EGRESS_PRICE),
            price.applyAsDouble(STORE_WRITE_PRICE), price.applyAsDouble(STORE_READ_PRICE),
            settings.get(CURRENCY)),
        Runtime.getRuntime().maxMemory() / 16, settings.get(MAX_TABLE_SIZE));
  }
}
