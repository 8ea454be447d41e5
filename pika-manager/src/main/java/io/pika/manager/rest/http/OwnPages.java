package io.pika.manager.rest.http;

import io.javalin.http.Context;
import java.net.URI;

/** Refuses requests that a page of somebody else makes in a browser. Programs say nothing about pages, and pass. */
public final class OwnPages {
  private OwnPages() {}

  public static void check(Context context) {
    String site = context.header("Sec-Fetch-Site");
    boolean own = site == null ? isOwn(context) : site.equals("same-origin") || site.equals("none");
    if (!own) {
      throw new ApiError(403, "other_origin", "cross-origin requests are not allowed",
          "a reverse proxy in front of the manager must forward the Host header unchanged");
    }
  }

  /** Also lets another site send the browser here, as an identity provider does. */
  public static void checkUnlessNavigation(Context context) {
    if (!"navigate".equals(context.header("Sec-Fetch-Mode"))) {
      check(context);
    }
  }

  /** By what browsers send that are older, or do not trust plain HTTP. */
  private static boolean isOwn(Context context) {
    String origin = context.header("Origin");
    if (origin == null) {
      return true;
    }
    try {
      String authority = URI.create(origin).getRawAuthority();
      return authority != null && authority.equalsIgnoreCase(context.header("Host"));
    } catch (IllegalArgumentException odd) {
      return false;
    }
  }
}
