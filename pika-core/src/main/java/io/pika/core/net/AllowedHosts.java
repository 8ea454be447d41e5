package io.pika.core.net;

import io.pika.core.settings.Setting;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps web pages of other sites away from an HTTP port. A page that calls the port names itself in {@code Origin}. One that has pointed its
 * own DNS name at this machine (DNS rebinding) names itself in {@code Host}.
 *
 * @param names in lower case, each with its subdomains; empty: nothing is checked
 */
public record AllowedHosts(List<String> names) {
  public static final AllowedHosts ANY = new AllowedHosts(List.of());
  public static final Setting<String> SETTING = Setting.string("allowed-hosts", "",
      "Host names, with their subdomains, that HTTP requests may have in Host and Origin. Host may also be any IP address, and Origin a"
          + " loopback address. Empty allows all.")
      .check(text -> text.matches("[A-Za-z0-9._,\\s-]*"), "host names without ports, separated by commas")
      .since("0.4");

  private static final Pattern PORT = Pattern.compile(":\\d*$");
  private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");
  private static final Pattern LOOPBACK = Pattern.compile("127(\\.\\d{1,3}){3}|\\[::1]");
  private static final Pattern SCHEME = Pattern.compile("^https?://");

  public AllowedHosts {
    names = List.copyOf(names);
  }

  public static AllowedHosts parse(String text) {
    return new AllowedHosts(
        Stream.of(text.toLowerCase(Locale.ROOT).split("[\\s,]+", -1)).filter(name -> !name.isEmpty())
            .toList());
  }

  public boolean allowsAll() {
    return names.isEmpty();
  }

  /** Takes the two headers, which programs may leave out. Returns null if the request is allowed. */
  public @Nullable String refusal(@Nullable String host, @Nullable String origin) {
    if (allowsAll()) {
      return null;
    }
    if (host != null && !allows(host, ADDRESS)) {
      return "the request's Host is not in the setting allowed-hosts";
    }
    String page = origin == null ? null : SCHEME.matcher(origin).replaceFirst("");
    return page == null || page.equalsIgnoreCase(host) || allows(page, LOOPBACK)
        ? null
        : "the request comes from a web page whose Origin is not in the setting allowed-hosts";
  }

  private boolean allows(String authority, Pattern addresses) {
    String host = PORT.matcher(authority.toLowerCase(Locale.ROOT)).replaceFirst("");
    return addresses.matcher(host).matches()
        || names.stream().anyMatch(name -> host.equals(name) || host.endsWith("." + name));
  }
}
