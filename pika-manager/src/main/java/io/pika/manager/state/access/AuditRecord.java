package io.pika.manager.state.access;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * That somebody changed something, or tried to log in.
 *
 * @param by the account, or "token" and its name
 * @param from the address that it came from
 * @param subject such as "table shop"
 * @param before what was changed, as it was; never a secret
 */
public record AuditRecord(long id, long atMs, String by, String from, String action, String subject,
    String outcome, SortedMap<String, String> before, SortedMap<String, String> after) {
  public static final String DONE = "done";

  public AuditRecord {
    before = Collections.unmodifiableSortedMap(new TreeMap<>(before));
    after = Collections.unmodifiableSortedMap(new TreeMap<>(after));
  }

  /** Whether it is about something, which may be named with its kind or without. */
  public boolean isAbout(String what) {
    return (" " + subject + " ").contains(" " + what + " ");
  }
}
