package io.pika.node.server.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pika.core.model.Attachment;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.AttachmentSet;
import io.pika.core.model.StoredUser;
import io.pika.core.topology.Topology;
import io.pika.node.acl.User;
import io.pika.node.isolation.PatternBudgets;
import io.pika.node.server.session.Session;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users of tables as this node's topology has them, parsed on first use and cached. Any thread. */
public final class TableUsers {
  private static final Logger LOG = LoggerFactory.getLogger(TableUsers.class);
  /** Who logs in with the table's own password. */
  public static final String DEFAULT = StoredUser.DEFAULT;
  /** Stands for one that was deleted. */
  private static final User GONE = withoutRights();

  /** A parsed user with short rules takes many times its stored size. */
  private static final int PARSED_BYTES_PER_BYTE = 24;
  private static final int PARSED_BYTES = 512;

  private final Topology topology;
  private final PatternBudgets budgets;
  private final Cache<Attachment, User> ready = Caffeine.newBuilder().weakKeys().executor(Runnable::run)
      .maximumWeight(Runtime.getRuntime().maxMemory() / 16)
      .weigher((Attachment stored, User _) -> PARSED_BYTES + PARSED_BYTES_PER_BYTE * stored.content().size())
      .build();

  public TableUsers(Topology topology) {
    this.topology = topology;
    this.budgets = new PatternBudgets(topology);
  }

  public AttachmentSet set(int table) {
    return topology.attachments(holder(table), AttachmentKind.USER);
  }

  /** Where a table's users are attached. */
  public int holder(int table) {
    return topology.holder(table);
  }

  /** Null: there is none of that name; {@link #DEFAULT} is none of these. */
  public @Nullable User find(int table, String name) {
    return withBudget(table, in(set(table), name));
  }

  private @Nullable User withBudget(int table, @Nullable User user) {
    return user == null ? null : user.within(() -> budgets.forRequest(table));
  }

  public @Nullable User in(AttachmentSet set, String name) {
    Attachment stored = set.get(name);
    return stored == null ? null : ready.get(stored, TableUsers::made);
  }

  /** One that cannot be read may do nothing, and cannot log in. */
  private static User made(Attachment stored) {
    try {
      return User.of(StoredUser.decode(stored.content()));
    } catch (IllegalArgumentException damaged) {
      LOG.error("cannot read the stored user {}", stored.name(), damaged);
      return withoutRights();
    }
  }

  private static User withoutRights() {
    return User.of(new StoredUser(false, false, List.of(), List.of()));
  }

  /** The user that a session is; null when it uses the table's own password. One that is gone may do nothing: it can go between two checks of a command. */
  public @Nullable User of(Session session) {
    String name = session.user();
    if (name == null) {
      return null;
    }
    AttachmentSet now = topology.attachments(session.holder(), AttachmentKind.USER);
    if (session.judgedBy() != now) {
      session.judge(now, Objects.requireNonNullElse(withBudget(session.holder(), in(now, name)), GONE));
    }
    return session.judge();
  }

  public boolean isGone(Session session) {
    return of(session) == GONE;
  }

  int scope(int table) {
    return topology.scope(table);
  }
}
