package io.pika.manager.rest.http;

import io.javalin.http.Context;
import io.pika.manager.control.Term;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * What a browser keeps of a login: a random word that no script can read. What scripts send to prove that they are of the console, the
 * CSRF word, follows from it and is no secret of its own. Cookies are shared by all ports of a host, so the name has the cluster in it.
 */
public final class LoginCookie {
  public static final String CSRF_HEADER = "X-Pika-Csrf";
  private static final String SIGN_ON = "-sso";
  private static final int MAX_CHARS = 128;

  private LoginCookie() {}

  public static @Nullable String read(Context context, Term term) {
    return read(context, name(context, term));
  }

  static @Nullable String readSignOn(Context context, Term term) {
    return read(context, name(context, term) + SIGN_ON);
  }

  /** It has to arrive with the redirect from the identity provider, which is another site. */
  static void writeSignOn(Context context, Term term, @Nullable String secret) {
    set(context,
        name(context, term) + SIGN_ON + (secret == null ? "=; Max-Age=0" : "=" + secret + "; Max-Age=600"),
        "Lax");
  }

  private static @Nullable String read(Context context, String name) {
    String secret = context.cookie(name);
    return secret == null || secret.isEmpty() || secret.length() > MAX_CHARS ? null : secret;
  }

  static void write(Context context, Term term, String secret) {
    set(context, name(context, term) + "=" + secret, "Strict");
  }

  static void remove(Context context, Term term) {
    set(context, name(context, term) + "=; Max-Age=0", "Strict");
  }

  private static void set(Context context, String nameAndValue, String sameSite) {
    context.res().addHeader("Set-Cookie",
        nameAndValue + "; Path=/; HttpOnly; SameSite=" + sameSite
            + (Entrance.isSecure(context) ? "; Secure" : ""));
  }

  /** Browsers take a name that begins with __Host- only over TLS and from this very host. */
  private static String name(Context context, Term term) {
    String cluster = term.state().cluster().clusterId().replaceAll("[^A-Za-z0-9]", "");
    return (Entrance.isSecure(context) ? "__Host-" : "") + "pika-"
        + cluster.substring(0, Math.min(8, cluster.length()));
  }

  public static String csrfOf(String secret) {
    return Tokens.hash("csrf " + secret);
  }

  public static boolean isCsrfOf(String secret, @Nullable String given) {
    return given != null && MessageDigest.isEqual(csrfOf(secret).getBytes(StandardCharsets.US_ASCII),
        given.getBytes(StandardCharsets.UTF_8));
  }
}
