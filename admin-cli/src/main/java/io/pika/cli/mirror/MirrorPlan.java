package io.pika.cli.mirror;

import io.pika.proxy.rdb.FieldTtls;

/**
 * What is mirrored where.
 *
 * @param keepsExtraKeys the target has keys of its own, which a scan must not delete
 */
record MirrorPlan(Keyspace source, Keyspace target, MirrorOptions options, boolean keepsExtraKeys) {
  FieldTtls fieldTtls() {
    return options.fieldTtls();
  }

  boolean skipModules() {
    return options.skipModules();
  }

  /** Whether a key that a server lists or reports is to be mirrored. */
  boolean takes(Server server, byte[] key) {
    return server.listing().isData(key) && options.choice().takesKey(key);
  }
}
