package io.pika.node.server.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.GeneratedPassword;
import io.pika.core.model.PasswordHash;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.node.acl.User;
import io.pika.node.acl.UserDraft;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks passwords against tables and their users. The slow hash is computed on a bounded pool, once for each right
 * password; after that a fast hash under a key of this process answers. A table or user that does not exist costs the same
 * time and gives the same answer as a wrong password. Wrong ones are rationed by table and client address, without hindering an address that
 * has given the right one before. Any thread.
 */
public final class PasswordChecks {
  private static final Logger LOG = LoggerFactory.getLogger(PasswordChecks.class);
  /** Wrong passwords in a row that one address may try for one table before it has to wait. */
  static final int FREE_FAILURES = 20;
  /** After those, one more each so often, and no more often than {@link #SHARE} of one core allows. */
  static final Duration FAILURE_INTERVAL = Duration.ofMillis(500);
  /** A wrong password has to be paid with so many times the time that its slow hash took. */
  private static final int SHARE = 5;

  /** Where hashes are slow because the machine is busy, nobody pays for that. */
  private static final Duration HIGHEST_PRICE = Duration.ofSeconds(1);

  /** Slow hashes that one address may have asked for at a time: others have theirs within seconds. */
  static final int MOST_OF_AN_ADDRESS = 64;

  /** Longer than any valid name. */
  private static final int MAX_NAME_LENGTH = 512;
  private static final int REMEMBERED_PASSWORDS = 100_000;
  private static final String ALGORITHM = "HmacSHA256";

  public enum Verdict {
    FITS,
    /** Wrong password or no such table, without a difference. */
    REFUSED,
    /** Too many wrong passwords: not even looked at. */
    RATIONED,
    /** Too many checks at a time on this node. */
    BUSY,
    /** It does not fit, but this node cannot tell whether its topology is current; see {@link LoginChecks}. */
    UNCONFIRMED
  }

  /**
   * One thing that a password may be right for.
   *
   * @param table as the client wrote it: wrong passwords are rationed by it
   * @param secret null: there is nothing of that name, or nothing that takes a password
   */
  public record Candidate(String table, @Nullable Secret secret) {
    public Candidate {
      table = table.substring(0, Math.min(table.length(), MAX_NAME_LENGTH));
    }

    /** The tenant of a qualified name, or else the name. */
    String target() {
      return table.split("/", 2)[0];
    }
  }

  /**
   * @param owner whose it is
   * @param any whatever password is right
   * @param hashes of the password itself, or of its SHA-256 in hexadecimal
   */
  public record Secret(String owner, boolean any, Form form, List<String> hashes) {
    /** What was hashed slowly. */
    public enum Form {
      ITSELF, SHA_256
    }

    public static Secret of(Tenant tenant) {
      return new Secret("tenant " + tenant.id(), false, Form.ITSELF, List.of(tenant.passwordHash()));
    }

    public static Secret of(Table table) {
      return new Secret(Integer.toString(table.id()), false, Form.ITSELF, List.of(table.passwordHash()));
    }

    public static Secret of(Table table, String name, User user) {
      return new Secret(table.id() + "/" + name, user.takesAnyPassword(), Form.SHA_256,
          user.passwordHashes());
    }

    /** A user of a tenant's shared databases. */
    public static Secret of(Tenant tenant, String name, User user) {
      return new Secret(Tenant.serverScope(tenant.id()) + "/" + name, user.takesAnyPassword(), Form.SHA_256,
          user.passwordHashes());
    }

    private boolean isFast() {
      return form == Form.ITSELF && hashes.size() == 1 && GeneratedPassword.isFastHash(hashes.getFirst());
    }
  }

  public interface Answer {
    /** @param candidate the index of the first one that fits; -1: none does */
    void checked(Verdict verdict, int candidate);
  }

  private record Asker(String tableName, String address) {}

  /** @param asked the fast hash of candidates and password */
  private record Login(Bytes asked, String address) {}

  private final SecretKeySpec key;
  /** Stands for the hash of a table that does not exist. */
  private final String hashOfNobody;
  private final String fastHashOfNobody;
  private final HashQueue queue;
  private final Ticker nanoTime;
  /** Which candidate a password was found right for, by a fast hash of them all and the password. */
  private final Cache<Bytes, Integer> right = Caffeine.newBuilder().maximumSize(REMEMBERED_PASSWORDS)
      .executor(Runnable::run).build();
  private final Cache<Login, Integer> proven = Caffeine.newBuilder().maximumSize(REMEMBERED_PASSWORDS)
      .executor(Runnable::run).build();
  /** See {@link #checkTentatively}. */
  private final Cache<Login, Verdict> missed = Caffeine.newBuilder().maximumSize(REMEMBERED_PASSWORDS)
      .executor(Runnable::run).build();
  private final LeakyBuckets<Asker> failures;
  /** Who waits for slow hashes, by address and what was asked: a pool of connections asks the same many times. Guarded by itself. */
  private final Map<Login, List<Answer>> waiting = new HashMap<>();

  /**
   * @param random makes what only this process knows
   * @param pool bounded; refuses work with {@link RejectedExecutionException} when it is full
   */
  public PasswordChecks(SecureRandom random, Executor pool, Ticker nanoTime) {
    byte[] keyBytes = new byte[32];
    random.nextBytes(keyBytes);
    this.key = new SecretKeySpec(keyBytes, ALGORITHM);
    this.hashOfNobody = PasswordHash.ofNobody(random, PasswordHash.iterations());
    this.fastHashOfNobody = PasswordHash.ofNobody(random, 1);
    this.queue = new HashQueue(pool, nanoTime);
    this.nanoTime = nanoTime;
    this.failures = new LeakyBuckets<>(nanoTime);
  }

  /**
   * What a password is right for, of candidates in order.
   *
   * @param answer told on the pool's thread, or at once for what needs no slow hash
   */
  public void check(List<Candidate> candidates, byte[] password, String address, Answer answer) {
    int generated = matchGenerated(candidates, password);
    if (generated >= 0) {
      answer.checked(Verdict.FITS, generated);
      return;
    }
    Login login = new Login(Bytes.of(fastHash(candidates, password)), address);
    // This and the check for room come before the fast hash answers: else it would tell who guesses which one is right.
    if (proven.getIfPresent(login) == null
        && !candidates.stream().allMatch(each -> mayTry(new Asker(each.table, address)))) {
      answer.checked(Verdict.RATIONED, -1);
    } else {
      check(login, candidates, password, answer);
    }
  }

  /**
   * The candidate whose generated password this is, or -1. It cannot be guessed, so it passes ahead of the queue and the rationing. Every
   * candidate costs one fast hash, whether it exists or not.
   */
  private int matchGenerated(List<Candidate> candidates, byte[] password) {
    String text = password.length == GeneratedPassword.LENGTH
        ? new String(password, StandardCharsets.UTF_8)
        : "";
    if (GeneratedPassword.hasForm(text)) {
      for (int i = 0; i < candidates.size(); i++) {
        Secret secret = candidates.get(i).secret;
        if (PasswordHash.matches(text,
            secret != null && secret.isFast() ? secret.hashes.getFirst() : fastHashOfNobody)) {
          return i;
        }
      }
    }
    return -1;
  }

  /** For a login whose candidates changed while it waited. It is not rationed, because the failures may have been this node's lag. */
  void checkAgain(List<Candidate> candidates, byte[] password, String address, Answer answer) {
    check(new Login(Bytes.of(fastHash(candidates, password)), address), candidates, password, answer);
  }

  private void check(Login login, List<Candidate> candidates, byte[] password, Answer answer) {
    String address = login.address;
    String target = candidates.getFirst().target();
    Integer known = proven.getIfPresent(login);
    if (known == null && !hasRoom(login, target)) {
      answer.checked(Verdict.BUSY, -1);
      return;
    }
    known = known == null ? right.getIfPresent(login.asked) : known;
    if (known != null) {
      proven.put(login, known);
      answer.checked(Verdict.FITS, known);
      return;
    }
    if (lineUp(login, answer)) {
      queue.submit(new HashQueue.Job(address, target, () -> checkSlowly(login, candidates, password), () -> {
        // It has learned that this is none that others have given.
        candidates.forEach(candidate -> failed(new Asker(candidate.table, address), 0));
        tell(login, Verdict.BUSY, -1);
      }));
    }
  }

  /** For a password that may be meant for the next SELECT. Every connection of such a client misses, so a repeated miss is free. */
  public void checkTentatively(List<Candidate> candidates, byte[] password, String address, Answer answer) {
    Login login = new Login(Bytes.of(fastHash(candidates, password)), address);
    if (missed.getIfPresent(login) != null) {
      answer.checked(Verdict.REFUSED, -1);
      return;
    }
    check(candidates, password, address, (verdict, found) -> {
      if (verdict == Verdict.REFUSED) {
        missed.put(login, verdict);
      }
      answer.checked(verdict, found);
    });
  }

  public int waiting() {
    return queue.size();
  }

  private boolean hasRoom(Login login, String target) {
    synchronized (waiting) {
      return waiting.containsKey(login) || queue.hasRoom(login.address, target, MOST_OF_AN_ADDRESS);
    }
  }

  /** Whether it is the first that waits for this. */
  private boolean lineUp(Login login, Answer answer) {
    synchronized (waiting) {
      List<Answer> line = waiting.computeIfAbsent(login, _ -> new ArrayList<>(1));
      line.add(answer);
      return line.size() == 1;
    }
  }

  private void tell(Login login, Verdict verdict, int candidate) {
    List<Answer> line;
    synchronized (waiting) {
      line = Objects.requireNonNull(waiting.remove(login));
    }
    line.forEach(answer -> answer.checked(verdict, candidate));
  }

  private void checkSlowly(Login login, List<Candidate> candidates, byte[] password) {
    int found = -1;
    try {
      found = firstThatFits(candidates, password, login.address);
    } catch (RuntimeException broken) {
      LOG.error("a password for {} cannot be checked", candidates.getFirst().table, broken);
    }
    if (found >= 0) {
      right.put(login.asked, found);
      proven.put(login, found);
    } else {
      queue.failed(login.address, candidates.getFirst().target());
    }
    tell(login, found < 0 ? Verdict.REFUSED : Verdict.FITS, found);
  }

  /** Every candidate takes as long, whether there is anything or not. Those before the one that fits were guesses too. */
  private int firstThatFits(List<Candidate> candidates, byte[] password, String address) {
    long before = nanoTime.read();
    int wrong = 0;
    while (wrong < candidates.size() && !fits(candidates.get(wrong).secret, password)) {
      wrong++;
    }
    long price = Math.min(SHARE * (nanoTime.read() - before), HIGHEST_PRICE.toNanos());
    candidates.subList(0, wrong).forEach(candidate -> failed(new Asker(candidate.table, address), price));
    return wrong < candidates.size() ? wrong : -1;
  }

  private boolean fits(@Nullable Secret secret, byte[] password) {
    if (secret != null && secret.any) {
      return true;
    }
    boolean plain = secret == null || secret.form == Secret.Form.ITSELF;
    String text = plain ? new String(password, StandardCharsets.UTF_8) : UserDraft.sha256Of(password);
    boolean fits = secret != null && PasswordHash.match(text, secret.hashes) != null;
    if (!fits && (secret == null || secret.hashes.isEmpty() || secret.isFast())) {
      PasswordHash.match(text, List.of(hashOfNobody));
    }
    return fits;
  }

  private boolean mayTry(Asker asker) {
    return failures.levelNanos(asker) <= FAILURE_INTERVAL.toNanos() * (FREE_FAILURES - 1);
  }

  private void failed(Asker asker, long priceNanos) {
    failures.add(asker, Math.max(priceNanos, FAILURE_INTERVAL.toNanos()));
  }

  private byte[] fastHash(List<Candidate> candidates, byte[] password) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      // With lengths, because what a client wrote may look like anything.
      mac.update((candidates.size() + ":").getBytes(StandardCharsets.UTF_8));
      for (Candidate candidate : candidates) {
        mac.update((candidate.table.length() + ":" + candidate.table + candidate.secret + ":")
            .getBytes(StandardCharsets.UTF_8));
      }
      return mac.doFinal(password);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this JDK has no " + ALGORITHM, missing);
    }
  }
}
