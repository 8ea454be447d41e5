package io.pika.manager.metadata.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContextBuilder;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Compare;
import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.meta.Lease;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataException.Kind;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.RangeResult;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.TransactionResult;
import io.pika.core.meta.WatchListener;
import io.pika.core.meta.Write;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The metadata store on an etcd of version 3.4 or newer, by jetcd. What etcd promises is what {@link MetadataStore} asks for; added
 * is a deadline for every call, which jetcd's own time-outs do not bound, and that a call whose answer is late says so: a
 * transaction whose outcome is not known may still be carried out, even after later ones.
 */
public final class EtcdMetadataStore implements MetadataStore {
  private static final Duration CONNECT = Duration.ofSeconds(2);
  /** So a member that has gone without a word is noticed; gRPC does not ask more often than each ten seconds. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);
  private static final long RETRY_MS = 50;
  static final String COMPACTED = "required revision has been compacted";
  private static final String NO_SPACE = "database space exceeded";
  private static final Pattern STALE_TOKEN = Pattern
      .compile("invalid auth token|revision of auth store is old|revision in header is old");
  /** Entries of one answer: a megabyte or so of tables. */
  private static final int PAGE = 4_000;
  private static final Duration KEEP_ALIVE_ANSWER = Duration.ofSeconds(3);

  /** One for each member: a call goes to the one that answered last, and to the next when it does not. */
  private final List<Client> members;
  private final AtomicInteger asked;
  /** To whichever member; watches connect again by themselves. */
  private final Client watching;
  private final Duration deadline;
  private final Set<EtcdWatch> watches = ConcurrentHashMap.newKeySet();
  private volatile @Nullable EtcdCompactor compactor;
  private volatile boolean closed;

  private EtcdMetadataStore(List<Client> members, Client watching, Duration deadline) {
    this.members = members;
    this.asked = new AtomicInteger(ThreadLocalRandom.current().nextInt(members.size()));
    this.watching = watching;
    this.deadline = deadline;
  }

  /**
   * Connects when it is first needed.
   *
   * @throws IOException a file of the certificates cannot be read
   */
  public static EtcdMetadataStore open(EtcdOptions options) throws IOException {
    List<Client> members = new ArrayList<>();
    for (String endpoint : options.endpoints()) {
      // Not ready is an answer: there are others. What may be asked again is asked by us.
      members.add(client(options, endpoint).waitForReady(false).retryMaxAttempts(1).build());
    }
    return new EtcdMetadataStore(members, client(options, options.endpoints().toArray(String[]::new)).build(),
        options.deadline());
  }

  /** Also compacts etcd's history in the background, until it is closed. */
  public static EtcdMetadataStore open(EtcdOptions options, EtcdCompactor.Mode compaction)
      throws IOException {
    EtcdMetadataStore store = open(options);
    EtcdCompactor compactor = compactor(options, compaction);
    store.compactor = compactor;
    compactor.start();
    return store;
  }

  static EtcdCompactor compactor(EtcdOptions options, EtcdCompactor.Mode mode) throws IOException {
    return new EtcdCompactor(
        client(options, options.endpoints().toArray(String[]::new)).namespace(ByteSequence.EMPTY).build(),
        options.prefix(), mode);
  }

  private static ClientBuilder client(EtcdOptions options, String... endpoints) throws IOException {
    ClientBuilder builder = Client.builder().endpoints(endpoints)
        .namespace(ByteSequence.from(options.prefix(), StandardCharsets.UTF_8)).connectTimeout(CONNECT)
        // As etcd's own client: all that a range has comes in one answer.
        .maxInboundMessageSize(Integer.MAX_VALUE).keepaliveTime(KEEP_ALIVE)
        .keepaliveTimeout(KEEP_ALIVE_ANSWER)
        // etcd closes a connection that pings without an open call (too_many_pings).
        .keepaliveWithoutCalls(false);
    EtcdOptions.Login login = options.login();
    if (login != null) {
      builder.user(ByteSequence.from(login.user(), StandardCharsets.UTF_8))
          .password(ByteSequence.from(login.password(), StandardCharsets.UTF_8));
    }
    EtcdOptions.Tls tls = options.tls();
    if (tls != null) {
      SslContextBuilder ssl = GrpcSslContexts.forClient().trustManager(tls.ca().toFile());
      if (tls.certificate() != null && tls.key() != null) {
        ssl.keyManager(tls.certificate().toFile(), tls.key().toFile());
      }
      builder.sslContext(ssl.build());
    }
    return builder;
  }

  @Override
  public Optional<Entry> get(Bytes key) {
    GetResponse found = ask(member -> member.getKVClient().get(bytes(key)), Kind.UNAVAILABLE);
    return found.getKvs().stream().findFirst().map(EtcdMetadataStore::entry);
  }

  @Override
  public RangeResult range(KeyRange keys, int limit) {
    GetResponse found = page(keys, limit, 0);
    return new RangeResult(found.getHeader().getRevision(),
        found.getKvs().stream().map(EtcdMetadataStore::entry).toList(), found.isMore());
  }

  @Override
  public long scan(KeyRange keys, Consumer<Entry> entries) {
    GetResponse page = page(keys, PAGE, 0);
    long revision = page.getHeader().getRevision();
    page.getKvs().forEach(found -> entries.accept(entry(found)));
    while (page.isMore()) {
      Bytes last = Bytes.of(page.getKvs().getLast().getKey().getBytes());
      page = page(keys.behind(last), PAGE, revision);
      page.getKvs().forEach(found -> entries.accept(entry(found)));
    }
    return revision;
  }

  /**
   * Keys come in their order by themselves: etcd that is asked to sort reads the whole range for every page.
   *
   * @param revision 0: the newest
   */
  private GetResponse page(KeyRange keys, int limit, long revision) {
    GetOption option = GetOption.builder().withRange(bytes(keys.to())).withLimit(limit).withRevision(revision)
        .build();
    return ask(member -> member.getKVClient().get(bytes(keys.from()), option), Kind.UNAVAILABLE);
  }

  @Override
  public TransactionResult commit(Transaction transaction) {
    Cmp[] compares = transaction.compares().stream().map(EtcdMetadataStore::compare).toArray(Cmp[]::new);
    Op[] writes = transaction.writes().stream().map(EtcdMetadataStore::write).toArray(Op[]::new);
    try {
      TxnResponse done = ask(member -> member.getKVClient().txn().If(compares).Then(writes).commit(),
          writes.length == 0 ? Kind.UNAVAILABLE : Kind.OUTCOME_UNKNOWN);
      return new TransactionResult(done.isSucceeded(), done.getHeader().getRevision());
    } catch (MetadataException failure) {
      if (failure.kind() != Kind.OUTCOME_UNKNOWN
          || !String.valueOf(failure.getMessage()).contains(NO_SPACE)) {
        throw failure;
      }
      return readBack(transaction, failure);
    }
  }

  /** etcd may apply a transaction that crosses its quota and still answer with an error. Reads go on working, and show whether it did. */
  private TransactionResult readBack(Transaction transaction, MetadataException noSpace) {
    long putRevision = 0;
    long storeRevision = 0;
    for (Write write : transaction.writes()) {
      GetResponse found;
      try {
        found = ask(member -> member.getKVClient().get(bytes(write.key())), Kind.UNAVAILABLE);
      } catch (MetadataException unreadable) {
        noSpace.addSuppressed(unreadable);
        throw noSpace;
      }
      storeRevision = found.getHeader().getRevision();
      boolean applied = write instanceof Write.Delete && found.getKvs().isEmpty();
      if (write instanceof Write.Put put && !found.getKvs().isEmpty()) {
        KeyValue stored = found.getKvs().getFirst();
        applied = stored.getValue().equals(bytes(put.value())) && stored.getLease() == put.lease()
            && (putRevision == 0 || putRevision == stored.getModRevision());
        putRevision = stored.getModRevision();
      }
      if (!applied) {
        throw new MetadataException(Kind.UNAVAILABLE, "etcd: " + NO_SPACE, noSpace);
      }
    }
    return new TransactionResult(true, putRevision == 0 ? storeRevision : putRevision);
  }

  private static Cmp compare(Compare compare) {
    ByteSequence key = bytes(compare.key());
    return switch (compare) {
      case Compare.Absent _ -> new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0));
      case Compare.Exists _ -> new Cmp(key, Cmp.Op.GREATER, CmpTarget.version(0));
      case Compare.Version(Bytes _, long version) -> new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(version));
      case Compare.CreateRevision(Bytes _, long revision) ->
        new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(revision));
      case Compare.ModRevision(Bytes _, long revision) ->
        new Cmp(key, Cmp.Op.EQUAL, CmpTarget.modRevision(revision));
      case Compare.Value(Bytes _, Bytes value) -> new Cmp(key, Cmp.Op.EQUAL, CmpTarget.value(bytes(value)));
    };
  }

  private static Op write(Write write) {
    return switch (write) {
      case Write.Put(Bytes key, Bytes value, long lease) ->
        Op.put(bytes(key), bytes(value), PutOption.builder().withLeaseId(lease).build());
      case Write.Delete(Bytes key) -> Op.delete(bytes(key), DeleteOption.DEFAULT);
    };
  }

  @Override
  public Watch watch(KeyRange keys, long fromRevision, WatchListener listener) {
    EtcdWatch watch = new EtcdWatch(watching.getWatchClient(), keys, fromRevision, listener, watches::remove);
    watches.add(watch);
    watch.start();
    if (closed) {
      watch.close();
    }
    return watch;
  }

  @Override
  public Lease grant(Duration timeToLive) {
    // Never less than what the holder counts with.
    long seconds = Math.max(1, timeToLive.plusMillis(999).toSeconds());
    long id = ask(member -> member.getLeaseClient().grant(seconds), Kind.UNAVAILABLE).getID();
    return new Lease() {
      @Override
      public long id() {
        return id;
      }

      @Override
      public boolean keepAlive() {
        try {
          return ask(member -> renew(member, id), Kind.UNAVAILABLE).getTTL() > 0;
        } catch (MetadataException over) {
          return isStillThere(over);
        }
      }

      @Override
      public void revoke() {
        try {
          ask(member -> member.getLeaseClient().revoke(id), Kind.OUTCOME_UNKNOWN);
        } catch (MetadataException over) {
          isStillThere(over);
        }
      }
    };
  }

  /** Newer etcd checks the auth token at renewal. jetcd replaces a rejected token only in unary calls, so a read does that. */
  private static CompletableFuture<LeaseKeepAliveResponse> renew(Client member, long lease) {
    return member.getLeaseClient().keepAliveOnce(lease)
        .exceptionallyCompose(failure -> STALE_TOKEN.matcher(said(failure)).find()
            ? member.getKVClient().get(bytes(Bytes.of("token-refresh")))
                .thenCompose(_ -> member.getLeaseClient().keepAliveOnce(lease))
            : CompletableFuture.failedFuture(failure));
  }

  /** False: the lease is over. */
  private static boolean isStillThere(MetadataException failure) {
    if (failure.kind() == Kind.LEASE_LOST) {
      return false;
    }
    throw failure;
  }

  /**
   * Until one member answers, or the time is over. What may have had its effect is not asked again: the compares of a transaction might
   * fail over what it has written itself.
   *
   * @param late what it is when there is no answer, or none that says that nothing was done
   */
  private <T> T ask(Function<Client, CompletableFuture<T>> call, Kind late) {
    long end = System.nanoTime() + deadline.toNanos();
    // One that hangs must leave time for the others.
    long share = late == Kind.UNAVAILABLE ? deadline.toNanos() / members.size() : deadline.toNanos();
    while (true) {
      int member = asked.get();
      try {
        long left = end - System.nanoTime();
        return answer(call.apply(members.get(member)), Math.max(1, Math.min(left, share)), late);
      } catch (MetadataException failure) {
        boolean silent = failure.kind() == Kind.UNAVAILABLE || failure.kind() == Kind.OUTCOME_UNKNOWN;
        if (silent) {
          asked.compareAndSet(member, (member + 1) % members.size());
        }
        if (failure.kind() != Kind.UNAVAILABLE || end - System.nanoTime() < share / 2 || !pause()) {
          throw failure;
        }
      }
    }
  }

  private static boolean pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(RETRY_MS);
      return true;
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private <T> T answer(CompletableFuture<T> future, long nanos, Kind late) {
    try {
      return future.get(nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      future.cancel(true);
      throw new MetadataException(late, "etcd did not respond within " + nanos / 1_000_000 + " ms", e);
    } catch (ExecutionException e) {
      throw failure(e.getCause() == null ? e : e.getCause(), late);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MetadataException(late, "interrupted while waiting for etcd", e);
    } catch (RuntimeException e) {
      throw failure(e, late);
    }
  }

  private MetadataException failure(Throwable cause, Kind late) {
    String text = "etcd: " + said(cause);
    if (closed) {
      return new MetadataException(Kind.CLOSED, text, cause);
    }
    ErrorCode code = cause instanceof EtcdException etcd ? etcd.getErrorCode() : null;
    if (text.contains(COMPACTED)) {
      return new MetadataException(Kind.COMPACTED, text, cause);
    }
    if (text.contains("requested lease not found")) {
      return new MetadataException(Kind.LEASE_LOST, text, cause);
    }
    if (text.contains(NO_SPACE)) {
      return new MetadataException(late, text, cause);
    }
    boolean nothingDone = code != null && saysThatNothingWasDone(code) || wasNotSent(cause);
    return new MetadataException(nothingDone ? Kind.UNAVAILABLE : late, text, cause);
  }

  /** Why it was not trusted, or who was not, stands behind what gRPC makes of it. */
  private static String said(Throwable failure) {
    Throwable first = failure;
    while (first.getCause() != null) {
      first = first.getCause();
    }
    String text = String.valueOf(failure.getMessage());
    return first.getMessage() == null || text.contains(first.getMessage())
        ? text
        : text + " (" + first.getMessage() + ")";
  }

  /** Nobody took the connection. */
  private static boolean wasNotSent(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }

  private static boolean saysThatNothingWasDone(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, NOT_FOUND, PERMISSION_DENIED, UNAUTHENTICATED, FAILED_PRECONDITION, OUT_OF_RANGE,
          UNIMPLEMENTED, RESOURCE_EXHAUSTED ->
        true;
      case CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ALREADY_EXISTS, ABORTED, INTERNAL, UNAVAILABLE, DATA_LOSS ->
        false;
    };
  }

  static Entry entry(KeyValue found) {
    return new Entry(Bytes.of(found.getKey().getBytes()), Bytes.of(found.getValue().getBytes()),
        found.getVersion(),
        found.getCreateRevision(), found.getModRevision(), found.getLease());
  }

  static ByteSequence bytes(Bytes bytes) {
    return ByteSequence.from(bytes.array());
  }

  @Override
  public void close() {
    closed = true;
    watches.forEach(EtcdWatch::close);
    Optional.ofNullable(compactor).ifPresent(EtcdCompactor::close);
    watching.close();
    members.forEach(Client::close);
  }
}
