package io.pika.core.model;

/** A view is a hidden branch that serves PKASOF. Its name, such as {@code acme/shop@1900000000000}, is one that no user can choose. */
public final class ViewNames {
  private static final char SEPARATOR = '@';

  private ViewNames() {}

  public static String of(String source, long atMs) {
    return source + SEPARATOR + atMs;
  }

  public static boolean isView(String name) {
    return name.indexOf(SEPARATOR) >= 0;
  }

  public static String sourceOf(String view) {
    return view.substring(0, view.indexOf(SEPARATOR));
  }
}
