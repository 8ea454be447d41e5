package io.pika.node.command.hash;

import io.pika.node.command.args.ExpireTime;
import io.pika.node.command.args.Limits;
import io.pika.node.command.registry.HandlerRegistry;
import io.pika.node.command.reply.ReplyItems;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.Expiry;
import io.pika.node.type.Presence;
import io.pika.node.type.generic.AnyKey;
import io.pika.node.type.hash.OpenHash;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** The HEXPIRE family, HGETEX, HSETEX and HGETDEL. They announce their own keyspace events, which depend on the outcome. */
public final class HashExpiryCommands {
  private static final Reply NO_FIELD = Reply.of(-2);
  private static final Reply NO_EXPIRY = Reply.MINUS_ONE;
  private static final Reply DELETED = Reply.of(2);

  private final Limits limits;

  public HashExpiryCommands(Limits limits) {
    this.limits = limits;
  }

  public void bind(HandlerRegistry handlers) {
    bind(handlers, Command.HEXPIRE, Command.HTTL, ExpireTime.EX);
    bind(handlers, Command.HPEXPIRE, Command.HPTTL, ExpireTime.PX);
    bind(handlers, Command.HEXPIREAT, Command.HEXPIRETIME, ExpireTime.EXAT);
    bind(handlers, Command.HPEXPIREAT, Command.HPEXPIRETIME, ExpireTime.PXAT);
    handlers.on(Command.HPERSIST, HashExpiryCommands::persist);
    handlers.on(Command.HGETDEL, this::getDel);
    handlers.on(Command.HGETEX, this::getEx);
    handlers.on(Command.HSETEX, HashExpiryCommands::setEx);
  }

  private static void bind(HandlerRegistry handlers, Command write, Command read, ExpireTime unit) {
    handlers.on(write, (args, keys) -> expire(args, keys, unit));
    handlers.on(read, (args, keys) -> timeToLive(args, keys, unit));
  }

  private static Reply expire(Args args, KeySpace keys, ExpireTime unit) {
    byte[] key = args.takeBytes();
    OpenHash hash = OpenHash.findOrMake(keys, key);
    FieldOptions options = FieldOptions.ofExpire(args, unit, keys.nowMs());
    Expiry expiry = options.expiryOr(Expiry.KEEP);
    Reply changed = expiry.atMs() <= keys.nowMs() ? DELETED : Reply.ONE;
    List<Reply> replies = forEach(hash, options.fields(), field -> {
      if (!options.allowsChange(hash.expireAtMs(field), expiry.atMs())) {
        return Reply.ZERO;
      }
      hash.expireAt(field, expiry.atMs());
      return changed;
    });
    if (replies.contains(changed)) {
      announce(keys, key, expiry);
      hash.save();
    }
    return Reply.array(replies);
  }

  private static Reply timeToLive(Args args, KeySpace keys, ExpireTime unit) {
    OpenHash hash = OpenHash.find(keys, args.takeBytes());
    List<byte[]> fields = FieldOptions.fieldsOnly(args);
    if (hash == null) {
      return Reply.array(Collections.nCopies(fields.size(), NO_FIELD));
    }
    return Reply.array(forEach(hash, fields, field -> {
      long atMs = hash.expireAtMs(field);
      return atMs == 0 ? NO_EXPIRY : Reply.of(unit.express(atMs, keys.nowMs()));
    }));
  }

  private static Reply persist(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    OpenHash hash = OpenHash.findOrMake(keys, key);
    List<Reply> replies = forEach(hash, FieldOptions.fieldsOnly(args),
        field -> hash.persist(field) ? Reply.ONE : NO_EXPIRY);
    if (replies.contains(Reply.ONE)) {
      announce(keys, key, Expiry.NEVER);
      hash.save();
    }
    return Reply.array(replies);
  }

  private static List<Reply> forEach(OpenHash hash, List<byte[]> fields, Function<byte[], Reply> ifPresent) {
    List<Reply> replies = new ArrayList<>(fields.size());
    for (byte[] field : fields) {
      replies.add(hash.has(field) ? ifPresent.apply(field) : NO_FIELD);
    }
    return replies;
  }

  private Reply getDel(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    OpenHash hash = OpenHash.findOrMake(keys, key);
    return getAndChange(keys, key, hash, FieldOptions.fieldsOnly(args), Expiry.at(keys.nowMs()));
  }

  private Reply getEx(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    OpenHash hash = OpenHash.findOrMake(keys, key);
    FieldOptions options = FieldOptions.ofGet(args, keys.nowMs());
    return getAndChange(keys, key, hash, options.fields(), options.expiryOr(Expiry.KEEP));
  }

  private Reply getAndChange(KeySpace keys, byte[] key, OpenHash hash, List<byte[]> fields, Expiry expiry) {
    ReplyItems values = new ReplyItems(limits.replyBytes());
    boolean changed = false;
    for (byte[] field : fields) {
      byte[] value = hash.get(field);
      values.addOrNil(value);
      if (value != null && expiry.kind() == Expiry.Kind.AT) {
        hash.expireAt(field, expiry.atMs());
        changed = true;
      } else if (value != null && expiry.kind() == Expiry.Kind.NEVER) {
        changed |= hash.persist(field);
      }
    }
    if (changed) {
      announce(keys, key, expiry);
      hash.save();
    }
    return values.array();
  }

  private static Reply setEx(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    FieldOptions options = FieldOptions.ofSet(args, keys.nowMs());
    OpenHash hash = OpenHash.findOrMake(keys, key);
    List<byte[]> pairs = options.fields();
    boolean admitted = options.keyPresence().admits(AnyKey.exists(keys, key));
    for (int i = 0; admitted && options.fieldPresence() != Presence.ANY && i < pairs.size(); i += 2) {
      admitted = options.fieldPresence().admits(hash.has(pairs.get(i)));
    }
    if (!admitted) {
      return Reply.ZERO;
    }
    Expiry expiry = options.expiryOr(Expiry.NEVER);
    for (int i = 0; i < pairs.size(); i += 2) {
      hash.put(pairs.get(i), pairs.get(i + 1), expiry);
    }
    keys.announce('h', "hset", key);
    if (expiry.kind() == Expiry.Kind.AT) {
      announce(keys, key, expiry);
    }
    hash.save();
    return Reply.ONE;
  }

  private static void announce(KeySpace keys, byte[] key, Expiry expiry) {
    String timed = expiry.atMs() <= keys.nowMs() ? "hdel" : "hexpire";
    keys.announce('h', expiry.kind() == Expiry.Kind.AT ? timed : "hpersist", key);
  }
}
