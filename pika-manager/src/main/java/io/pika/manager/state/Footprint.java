package io.pika.manager.state;

import io.pika.core.model.Attachment;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Tenant;
import io.pika.manager.state.access.AccountRecord;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.access.TokenRecord;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a record takes in a manager: its objects, its index entries in the state and the topology feed, and its
 * encoded copy in the embedded store. The estimate is the same on etcd, so that metadata can move between the stores. An absent record
 * takes nothing.
 */
public final class Footprint {
  static final long SESSION_BYTES = 640;
  private static final long TABLE_BYTES = 880;
  private static final long SERVERLESS_BYTES = 900;
  /** Every table of a tenant may have a job that creates or drops it, and a drop is never refused. */
  private static final long TABLE_JOB_BYTES = 1300;
  private static final long LINEAGE_BYTES = 200;
  /** Equal lists of unreplicated ranges are kept once. */
  private static final long RANGE_BYTES = 32;
  private static final long REPLICATED_RANGE_BYTES = 176;
  private static final long KEY_RANGE_BYTES = 96;
  private static final long ATTACHMENT_SET_BYTES = 200;
  private static final long ATTACHMENT_BYTES = 480;
  /** With a keyring of one key. */
  private static final long TENANT_BYTES = 2000;
  private static final long NETWORK_BYTES = 180;
  private static final long CREDENTIAL_BYTES = 800;
  private static final long AUDIT_BYTES = 880;
  private static final long AUDIT_FACT_BYTES = 140;

  private Footprint() {}

  /** Without its attachments. */
  public static long of(@Nullable TableRecord table) {
    if (table == null) {
      return 0;
    }
    long bytes = TABLE_BYTES + of(table.name()) + of(table.passwordHash())
        + table.attached().size() * ATTACHMENT_SET_BYTES;
    for (SlotRange range : table.ranges()) {
      bytes += range.isReplicated() || table.isServerless() ? REPLICATED_RANGE_BYTES : RANGE_BYTES;
    }
    if (table.tenant() != Tenant.DEFAULT_ID) {
      bytes += TABLE_JOB_BYTES;
    }
    Serverless serverless = table.serverless();
    if (serverless != null) {
      bytes += SERVERLESS_BYTES + of(serverless.storage().prefix()) + of(serverless.activation().error())
          + 3L * serverless.activation().idleWaits().size();
    }
    Lineage lineage = table.details().lineage();
    if (lineage != null) {
      bytes += LINEAGE_BYTES + of(lineage.sourceName()) + of(lineage.location());
    }
    KeyRanges keyRanges = table.keyRanges();
    if (keyRanges != null) {
      bytes += keyRanges.ranges().size() * KEY_RANGE_BYTES + 3L * keyRanges.encode().length;
    }
    return bytes;
  }

  /** The name is also part of the key. */
  static long of(@Nullable Attachment attachment) {
    return attachment == null
        ? 0
        : ATTACHMENT_BYTES + 2 * of(attachment.name()) + 2L * attachment.content().size();
  }

  static long of(@Nullable TenantRecord tenant) {
    return tenant == null
        ? 0
        : TENANT_BYTES + of(tenant.name()) + of(tenant.tenant().passwordHash())
            + tenant.tenant().allowList().size() * NETWORK_BYTES;
  }

  static long of(@Nullable TokenRecord token) {
    return token == null ? 0 : CREDENTIAL_BYTES + of(token.name());
  }

  static long of(@Nullable AccountRecord account) {
    return account == null ? 0 : CREDENTIAL_BYTES + 2 * of(account.name());
  }

  public static long of(@Nullable AuditRecord entry) {
    return entry == null
        ? 0
        : AUDIT_BYTES + of(entry.by()) + of(entry.from()) + of(entry.action()) + of(entry.subject())
            + of(entry.outcome()) + ofFacts(entry.before()) + ofFacts(entry.after());
  }

  private static long ofFacts(Map<String, String> facts) {
    long bytes = 0;
    for (Map.Entry<String, String> fact : facts.entrySet()) {
      bytes += AUDIT_FACT_BYTES + of(fact.getKey()) + of(fact.getValue());
    }
    return bytes;
  }

  /** Text other than plain ASCII takes up to 2 bytes per character in a String, and 6 in JSON. */
  private static long of(String text) {
    for (int i = 0; i < text.length(); i++) {
      char letter = text.charAt(i);
      if (letter < ' ' || letter > '~' || letter == '"' || letter == '\\') {
        return 8L * text.length();
      }
    }
    return 2L * text.length();
  }
}
