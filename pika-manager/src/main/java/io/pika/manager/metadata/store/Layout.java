package io.pika.manager.metadata.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.Write;
import io.pika.core.model.AttachmentKind;
import io.pika.manager.state.Change;
import io.pika.manager.state.table.AttachmentKey;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the store.
 *
 * <pre>
 * pika/0/moved              another store has it now, which the value names: no manager goes on with this one
 * pika/0/unfinished         metadata is being written here, or was, and is not whole
 * pika/1/cluster            what there is one of
 * pika/1/config             feature level and WAL groups; absent at level 1, whose managers refuse the key
 * pika/1/counters           versions and next ids; written and compared by every transaction
 * pika/1/table/000000a1     a table with all its ranges
 * pika/1/attachment/000000a1/user/ann
 * pika/1/tenant/00000003    from feature level 2
 * pika/1/node/00000002
 * pika/1/job/00000000000003e9
 * pika/1/token/00000001
 * pika/1/account/ann        who may log in to the manager
 * pika/1/login/9f86d0...    who has
 * pika/1/audit/00000000000003e9
 * pika/1/usage/...          the usage ledger, from level 2 on; not part of the state
 * pika/1/keyring/UUID       a tenant's wrapped keys; not part of the state
 * pika/1/election/...       candidates (see {@link io.pika.core.meta.Election}); not part of the state
 * pika/1/election-level/... see {@link ManagerLevels}; not part of the state
 * </pre>
 *
 * The 1 is the version of the layout: another layout has another number, and finds the older one by it. Below 0 are marks, which
 * are read first.
 */
public final class Layout {
  public static final String ELECTION = "pika/1/election";
  static final String PREFIX = "pika/1/";
  public static final String USAGE = PREFIX + "usage/";
  public static final String KEYRING = PREFIX + "keyring/";
  static final Bytes CLUSTER = Bytes.of(PREFIX + "cluster");
  static final Bytes CONFIG = Bytes.of(PREFIX + "config");
  static final Bytes COUNTERS = Bytes.of(PREFIX + "counters");
  static final String TABLE = PREFIX + "table/";
  static final String ATTACHMENT = PREFIX + "attachment/";
  static final String TENANT = PREFIX + "tenant/";
  static final String NODE = PREFIX + "node/";
  static final String JOB = PREFIX + "job/";
  static final String TOKEN = PREFIX + "token/";
  static final String ACCOUNT = PREFIX + "account/";
  static final String LOGIN = PREFIX + "login/";
  static final String AUDIT = PREFIX + "audit/";
  public static final KeyRange EVERY_LAYOUT = KeyRange.prefix(Bytes.of("pika/"));
  public static final Bytes MOVED = Bytes.of("pika/0/moved");
  public static final Bytes UNFINISHED = Bytes.of("pika/0/unfinished");

  private Layout() {}

  /** Whether it says something of the store, and is no part of the state. */
  public static boolean isMark(Bytes key) {
    return key.equals(MOVED) || key.equals(UNFINISHED);
  }

  /** Whether it is the key of a token or an account. */
  public static boolean isCredential(String key) {
    return key.startsWith(TOKEN) || key.startsWith(ACCOUNT);
  }

  static Write write(Change change) {
    return switch (change) {
      case Change.ClusterPut put -> new Write.Put(CLUSTER, Records.write(put.cluster()));
      case Change.ConfigPut put -> new Write.Put(CONFIG, Records.write(put.config()));
      case Change.CountersPut put -> new Write.Put(COUNTERS, Records.write(put.counters()));
      case Change.TablePut put -> new Write.Put(key(TABLE, put.table().id()), Records.write(put.table()));
      case Change.TableGone gone -> new Write.Delete(key(TABLE, gone.id()));
      case Change.AttachmentPut put -> new Write.Put(key(put.key()), Records.write(put.attachment()));
      case Change.AttachmentGone gone -> new Write.Delete(key(gone.key()));
      case Change.TenantPut put -> new Write.Put(key(TENANT, put.id()), TenantRecords.write(put.tenant()));
      case Change.TenantGone gone -> new Write.Delete(key(TENANT, gone.id()));
      case Change.NodePut put -> new Write.Put(key(NODE, put.node().id()), Records.write(put.node()));
      case Change.NodeGone gone -> new Write.Delete(key(NODE, gone.id()));
      case Change.JobPut put -> new Write.Put(longKey(JOB, put.job().id()), Records.write(put.job()));
      case Change.JobGone gone -> new Write.Delete(longKey(JOB, gone.id()));
      case Change.TokenPut put -> new Write.Put(key(TOKEN, put.token().id()), Records.write(put.token()));
      case Change.TokenGone gone -> new Write.Delete(key(TOKEN, gone.id()));
      case Change.AccountPut put ->
        new Write.Put(Bytes.of(ACCOUNT + put.account().name()), Records.write(put.account()));
      case Change.AccountGone gone -> new Write.Delete(Bytes.of(ACCOUNT + gone.name()));
      case Change.LoginPut put ->
        new Write.Put(Bytes.of(LOGIN + put.login().id()), Records.write(put.login()));
      case Change.LoginGone gone -> new Write.Delete(Bytes.of(LOGIN + gone.id()));
      case Change.AuditPut put -> new Write.Put(longKey(AUDIT, put.entry().id()), Records.write(put.entry()));
      case Change.AuditGone gone -> new Write.Delete(longKey(AUDIT, gone.id()));
    };
  }

  private static Bytes key(AttachmentKey key) {
    return Bytes.of(ATTACHMENT + String.format(Locale.ROOT, "%08x", key.table()) + "/" + key.kind().word()
        + "/" + key.name());
  }

  /** Null: of a kind that only a newer version knows. */
  static @Nullable AttachmentKey attachmentKey(String key) {
    String[] parts = key.substring(ATTACHMENT.length()).split("/", 3);
    return AttachmentKind.of(parts[1])
        .map(kind -> new AttachmentKey(Integer.parseUnsignedInt(parts[0], 16), kind, parts[2])).orElse(null);
  }

  private static Bytes key(String prefix, int id) {
    return Bytes.of(prefix + String.format(Locale.ROOT, "%08x", id));
  }

  private static Bytes longKey(String prefix, long id) {
    return Bytes.of(prefix + String.format(Locale.ROOT, "%016x", id));
  }
}
