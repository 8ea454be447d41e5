package io.pika.node.server.auth;

import io.pika.node.acl.Denial;
import io.pika.node.acl.User;
import io.pika.node.command.script.ScriptUsers;
import io.pika.node.command.script.UserScript;
import io.pika.node.server.stats.Statistics;
import io.pika.proxy.protocol.Request;
import org.jspecify.annotations.Nullable;

/** What scripts of users may do in the slots that this node leads; what they may not is counted and logged here. Any thread. */
public final class ScriptAuthorizer implements ScriptUsers {
  private final TableUsers users;
  private final AclLog log;
  private final Statistics statistics;

  public ScriptAuthorizer(TableUsers users, AclLog log, Statistics statistics) {
    this.users = users;
    this.log = log;
    this.statistics = statistics;
  }

  @Override
  public @Nullable User find(int table, String name) {
    return users.find(table, name);
  }

  @Override
  public void denied(int table, UserScript script, Request call, Denial denial) {
    statistics.commandsDenied.increment();
    log.deniedInScript(users.scope(table), script, call, denial);
  }
}
