package io.pika.tests.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bank.Transfer.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The bank's operations on one connection, which must be closed after an exception. Each branch has a hash tag, two accounts and a
 * journal, so a transfer uses one to three slots, in any order.
 */
final class BankClient {
  static final int BRANCHES = 8;

  private static final List<String> ACCOUNTS = Stream.concat(keys("checking"), keys("savings")).toList();
  private static final List<String> JOURNALS = keys("journal").toList();
  private static final String TRANSFER = """
      local keys = #KEYS == 3 and KEYS or ARGV
      redis.call('SET', keys[1], (redis.call('GET', keys[1]) or 0) - ARGV[4])
      redis.call('RPUSH', keys[3], ARGV[5])
      return redis.call('SET', keys[2], (redis.call('GET', keys[2]) or 0) + ARGV[4])""";
  private static final String AUDIT = """
      local seen = {}
      for i, key in ipairs(ARGV) do seen[i] = redis.call(key:find('journal') and 'LLEN' or 'GET', key) end
      return seen""";

  enum Operation {
    MULTI, WATCH, SCRIPT, SCRIPT_WITH_UNDECLARED_KEYS, AUDIT_BY_MULTI, AUDIT_BY_SCRIPT
  }

  /** An error reply that a fault may cause. Any other fails the test. */
  private static final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    final Outcome outcome;

    UnavailableException(String error) {
      super(error);
      outcome = error.matches("IOERR .*|NOREPLICAS .* kept or lost") ? Outcome.UNKNOWN : Outcome.ABORTED;
    }
  }

  private interface TransferMethod {
    RespValue send(Transfer transfer) throws IOException;
  }

  private final RespConnection connection;
  private final BankChecker checker;
  private final Random random;

  BankClient(RespConnection connection, BankChecker checker, Random random) {
    this.connection = connection;
    this.checker = checker;
    this.random = random;
  }

  /** The start of a branch's keys, and so a boundary for a range table. */
  static String prefix(int branch) {
    return "branch" + branch;
  }

  private static Stream<String> keys(String name) {
    return IntStream.range(0, BRANCHES).mapToObj(branch -> prefix(branch) + "{" + branch + "}" + name);
  }

  /** Returns false if a watched key had changed. */
  boolean run(Operation operation) throws IOException {
    long committed = checker.committed();
    return switch (operation) {
      case MULTI -> transfer(this::increment);
      case WATCH -> transfer(this::checkAndSet);
      case SCRIPT -> transfer(transfer -> script(transfer, 3));
      case SCRIPT_WITH_UNDECLARED_KEYS -> transfer(transfer -> script(transfer, random.nextInt(3)));
      case AUDIT_BY_MULTI -> audit(committed);
      case AUDIT_BY_SCRIPT ->
        audit(committed, call(Stream.of(List.of("EVAL_RO", AUDIT, "0"), ACCOUNTS, JOURNALS)
            .flatMap(List::stream).toArray(String[]::new)).items());
    };
  }

  private boolean transfer(TransferMethod method) throws IOException {
    int from = random.nextInt(ACCOUNTS.size());
    int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
    int journal = random.nextBoolean() ? from % BRANCHES : random.nextInt(BRANCHES);
    Transfer transfer = new Transfer(Long.toHexString(random.nextLong()), ACCOUNTS.get(from),
        ACCOUNTS.get(to),
        JOURNALS.get(journal), random.nextInt(1, 1000));
    Outcome outcome = Outcome.UNKNOWN;
    try {
      outcome = method.send(transfer).isNull() ? Outcome.ABORTED : Outcome.COMMITTED;
      return outcome == Outcome.COMMITTED;
    } catch (UnavailableException error) {
      outcome = error.outcome;
      throw error;
    } finally {
      checker.record(transfer, outcome);
    }
  }

  private RespValue increment(Transfer transfer) throws IOException {
    return exec(List.of("DECRBY " + transfer.from() + " " + transfer.amount(),
        "INCRBY " + transfer.to() + " " + transfer.amount(),
        "RPUSH " + transfer.journal() + " " + transfer.id()));
  }

  private RespValue checkAndSet(Transfer transfer) throws IOException {
    call("WATCH", transfer.from(), transfer.to());
    List<RespValue> balances = call("MGET", transfer.from(), transfer.to()).items();
    return exec(List.of(
        "MSET %s %s %s %s".formatted(transfer.from(), balance(balances.get(0)) - transfer.amount(),
            transfer.to(), balance(balances.get(1)) + transfer.amount()),
        "RPUSH " + transfer.journal() + " " + transfer.id()));
  }

  private RespValue script(Transfer transfer, int declaredKeys) throws IOException {
    List<String> arguments = List.of(transfer.from(), transfer.to(), transfer.journal(),
        Long.toString(transfer.amount()), transfer.id());
    List<String> words = new ArrayList<>(List.of("EVAL", TRANSFER, Integer.toString(declaredKeys)));
    words.addAll(arguments.subList(0, declaredKeys));
    words.addAll(arguments);
    return call(words.toArray(String[]::new));
  }

  boolean audit(long committedBefore) throws IOException {
    return audit(committedBefore, readAll("LLEN %s"));
  }

  private static boolean audit(long committedBefore, List<RespValue> seen) {
    BankChecker.checkAudit(committedBefore,
        seen.stream().limit(ACCOUNTS.size()).map(BankClient::balance).toList(),
        seen.stream().skip(ACCOUNTS.size()).mapToLong(RespValue::number).sum());
    return true;
  }

  /** Reads in one transaction, because a transfer with an unknown outcome may still commit. */
  void checkEnd() throws IOException {
    List<RespValue> seen = readAll("LRANGE %s 0 -1");
    Map<String, Long> balances = new HashMap<>();
    for (int i = 0; i < ACCOUNTS.size(); i++) {
      balances.put(ACCOUNTS.get(i), balance(seen.get(i)));
    }
    checker.checkEnd(balances,
        seen.stream().skip(ACCOUNTS.size()).flatMap(journal -> journal.items().stream()).map(RespValue::text)
            .toList());
  }

  /** Succeeds only if no slot stays locked. The numbered keys reach every slot of a hash table with up to 64. */
  void writeToEverySlot() throws IOException {
    Stream<String> keys = Stream.concat(keys("probe"), IntStream.range(0, 1000).mapToObj(i -> "probe" + i));
    call(Stream.concat(Stream.of("MSET"), keys.flatMap(key -> Stream.of(key, "1"))).toArray(String[]::new));
  }

  private List<RespValue> readAll(String journalCommand) throws IOException {
    return exec(Stream
        .concat(ACCOUNTS.stream().map(key -> "GET " + key), JOURNALS.stream().map(journalCommand::formatted))
        .toList()).items();
  }

  private RespValue exec(List<String> commands) throws IOException {
    call("MULTI");
    for (String command : commands) {
      connection.send(command.split(" ", -1));
    }
    connection.flush();
    for (String _ : commands) {
      succeeded(connection.read());
    }
    RespValue reply = call("EXEC");
    if (!reply.isNull()) {
      assertThat(reply.items()).hasSameSizeAs(commands).noneMatch(RespValue::isError);
    }
    return reply;
  }

  private RespValue call(String... command) throws IOException {
    return succeeded(connection.call(command));
  }

  private static RespValue succeeded(RespValue reply) throws UnavailableException {
    if (reply.isError()) {
      assertThat(reply.text()).matches("(IOERR|TRYAGAIN|CLUSTERDOWN|NOREPLICAS|LOADING) .*");
      throw new UnavailableException(reply.text());
    }
    return reply;
  }

  private static long balance(RespValue value) {
    return value.isNull() ? 0 : Long.parseLong(value.text());
  }
}
