package io.pika.manager.rest;

import io.javalin.http.Context;
import io.pika.manager.rest.http.Entrance;
import java.util.Map;

/**
 * What a browser is told about every answer, so that whatever gets into a page by mistake can do nothing there (OWASP Secure
 * Headers). Scripts, styles and requests are of this server only, and nobody shows these pages inside of theirs.
 */
final class SecurityHeaders {
  private static final String POLICY = "Content-Security-Policy";
  private static final String OWN_THINGS_ONLY = "default-src 'none'; script-src 'self'; style-src 'self';"
      + " img-src 'self' data:; font-src 'self'; connect-src 'self'; manifest-src 'self'; object-src 'none'; base-uri 'none';"
      + " form-action 'self'; frame-ancestors 'none'";
  private static final Map<String, String> ALWAYS = Map.of(POLICY, OWN_THINGS_ONLY, "X-Content-Type-Options",
      "nosniff", "X-Frame-Options", "DENY", "Referrer-Policy", "no-referrer", "Cross-Origin-Opener-Policy",
      "same-origin", "Cross-Origin-Resource-Policy", "same-origin", "Permissions-Policy",
      "camera=(), geolocation=(), microphone=(), payment=(), usb=()");

  private SecurityHeaders() {}

  static void add(Context context) {
    ALWAYS.forEach(context::header);
    if (Entrance.isSecure(context)) {
      context.header("Strict-Transport-Security", "max-age=31536000");
    }
  }

  /** Swagger's page writes styles into its elements. */
  static void allowInlineStyles(Context context) {
    context.header(POLICY,
        OWN_THINGS_ONLY.replace("style-src 'self'", "style-src 'self' 'unsafe-inline'"));
  }
}
