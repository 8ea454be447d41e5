package io.pika.manager.state.cluster;

/**
 * Where alerts are sent. The URL is a credential, as Slack's are, so only its origin is ever shown.
 *
 * @param tenant whose alerts it gets, or {@link #ALL}
 * @param secret signs the deliveries: {@code whsec_} and a key in Base64
 */
public record Webhook(String name, String url, Format format, int tenant, String secret) {
  /** The cluster's alerts and those of every tenant. */
  public static final int ALL = -1;
  public static final String SECRET_PREFIX = "whsec_";

  /** The body of a delivery. */
  public enum Format {
    ALERTMANAGER, SLACK
  }

  public String origin() {
    return url.replaceFirst("^(https?://[^/?#]*).*", "$1");
  }

  @Override
  public String toString() {
    return "webhook " + name;
  }
}
