package io.pika.core.net;

import java.security.Security;
import java.time.Duration;

/** What lets a process reach a peer within seconds after it has returned at another address under the same name. */
public final class NewAddresses {
  /** The former address usually drops packets, and the name is resolved again only after a failure. Allows for one lost SYN. */
  public static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final String TTL = "networkaddress.cache.ttl";
  private static final String TTL_SECONDS = "1";

  private NewAddresses() {}

  /** The JVM and gRPC each keep an answer for 30 s by default. Must precede the first lookup. {@code -Dnetworkaddress.cache.ttl} overrides it. */
  public static void shortenDnsCaches() {
    String seconds = System.getProperty(TTL, TTL_SECONDS);
    System.setProperty(TTL, seconds);
    Security.setProperty(TTL, seconds);
    Security.setProperty("networkaddress.cache.negative.ttl", seconds);
  }
}
