package io.pika.proxy.protocol;

import static io.pika.proxy.protocol.Scope.KEY;
import static io.pika.proxy.protocol.Scope.SESSION;
import static io.pika.proxy.protocol.Scope.TABLE;

/** How a command is served, or the reason why it is not: the first column of the command table. */
enum Service {
  ON_SESSION(Support.SERVED, SESSION, "on the connection"),
  IN_SLOT(Support.SERVED, KEY,
      "in the slot of its keys; the table's cross-slot mode applies to keys in different slots"),
  SPLIT(Support.SPLIT, KEY, "split by slot, with the replies merged"),
  OVER_TABLE(Support.BROADCAST, TABLE, "on every leader of the table, with the replies merged"),

  SCRIPTING(KEY, "the script debugger is not supported"),
  OTHER_TABLE(KEY, "keys do not move between tables"),
  OTHER_SERVER(KEY, "only the manager moves keys between nodes"),
  CLUSTER_CLIENT(SESSION, "the manager controls the cluster, and nodes forward commands"),
  REPLICATION(SESSION, "the manager controls replication"),
  SENTINEL_PORT(SESSION, "Sentinel clients connect to a gateway's sentinel-port"),
  SAVING(SESSION, "writes are persisted automatically"),
  USERS(SESSION, "users and passwords belong to tables and are kept by the manager"),
  MODULES(SESSION, "modules cannot be loaded; JSON, Bloom filters and search are built in"),
  INSIDES(SESSION, "it depends on Redis internals"),
  BETWEEN_NODES(KEY, "it is internal to the cluster"),
  BETWEEN_LEADERS(TABLE, "it is internal to the cluster"),
  PROCESS(SESSION, "processes are started and stopped by their operator"),
  FILE(SESSION, "edit the settings file instead"),
  CLASSIC(SESSION, "it belongs to the storage engine of classic Pika"),
  SLOTS(SESSION, "slots are moved by the manager");

  final Support support;
  final Scope scope;
  /** For people: how it runs, or the reason why not, to follow "is not served: ". */
  final String note;

  Service(Support support, Scope scope, String note) {
    this.support = support;
    this.scope = scope;
    this.note = note;
  }

  /** A reason to refuse. @param scope where it would run if it were served */
  Service(Scope scope, String reason) {
    this(Support.REFUSED, scope, reason);
  }
}
