package io.pika.node.script.cache;

import io.pika.node.script.Script;
import io.pika.node.script.Sha1;
import io.pika.proxy.protocol.RefusalException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The scripts of each table at this node. Clients that pipeline EVALSHA cannot recover from NOSCRIPT, so sources are kept apart from
 * compiled forms, which are 32 times larger and can be made again. Sources of SCRIPT LOAD stay; those of EVAL are evicted. Any thread.
 */
public final class ScriptCache {
  private static final int MAX_SCRIPTS = 1000;
  private static final long MAX_EVALUATED_TABLE_BYTES = 4L << 20;
  private static final long MAX_COMPILED_TABLE_BYTES = 16L << 20;
  private static final long MAX_COMPILED_BYTES = 32L << 20;
  /** Of loaded sources, and again of evaluated ones. */
  private static final int HEAP_SHARE = 16;
  private static final int HINTS = 4096;
  private static final int SAMPLED_BYTES = 32;

  private final Tables tables;
  private final LoadedScripts loaded;
  private final TableLru<ScriptSource> evaluated;
  private final TableLru<Script> compiled = new TableLru<>(
      new TableLru.Bounds(MAX_SCRIPTS, MAX_COMPILED_TABLE_BYTES, MAX_COMPILED_BYTES),
      script -> script.chunk().bytes());
  /** The SHA-1 of a recent script, by {@link #hintIndex}. A hint may be wrong. */
  private final AtomicReferenceArray<@Nullable String> hints = new AtomicReferenceArray<>(HINTS);

  /** What the cache asks its node. The methods take no lock. */
  public interface Tables {
    /** Tables with the same owner share one limit for loaded scripts. */
    int owner(int table);

    /** The scopes that have a client here. */
    Set<Integer> withClients();

    /** Tables with the same scope have the same scripts. The other methods deal in scopes. */
    default int scope(int table) {
      return table;
    }
  }

  public ScriptCache(Tables tables, long heapBytes) {
    this.tables = tables;
    loaded = new LoadedScripts(tables, heapBytes / HEAP_SHARE);
    evaluated = new TableLru<>(
        new TableLru.Bounds(MAX_SCRIPTS, MAX_EVALUATED_TABLE_BYTES, heapBytes / HEAP_SHARE),
        ScriptSource::bytes);
  }

  /** For an engine without a server: each table is its own owner, and has no client. */
  public ScriptCache() {
    this(new Tables() {
      @Override
      public int owner(int table) {
        return table;
      }

      @Override
      public Set<Integer> withClients() {
        return Set.of();
      }
    }, Runtime.getRuntime().maxMemory());
  }

  /** Null if the script is unknown. Compiles nothing. */
  public synchronized @Nullable ScriptSource source(int table, String sha) {
    ScriptSource source = loaded.get(tables.scope(table), sha);
    return source == null ? evaluated.get(tables.scope(table), sha) : source;
  }

  /** Null if the script is unknown, or has to be compiled again. */
  public synchronized @Nullable Script compiled(int table, String sha) {
    return source(table, sha) == null ? null : compiled.get(tables.scope(table), sha);
  }

  /**
   * The compiled script with this text, if {@link #findOrCompile} has returned it recently. A forwarded EVALSHA arrives as EVAL, and
   * comparing a long text costs much less than its SHA-1.
   */
  public @Nullable Script recent(int table, byte[] text) {
    String sha = hints.get(hintIndex(table, text));
    Script script = sha == null ? null : compiled(table, sha);
    return script != null && Arrays.equals(script.source(), text) ? script : null;
  }

  private static int hintIndex(int table, byte[] text) {
    int hash = 31 * table + text.length;
    for (int at = 0; at < text.length; at += 1 + text.length / SAMPLED_BYTES) {
      hash = 31 * hash + text[at];
    }
    return Math.floorMod(hash, HINTS);
  }

  /**
   * The script with this text, which is known from now on.
   *
   * @throws RefusalException it does not compile
   */
  public Script findOrCompile(int table, byte[] text) {
    String sha = Sha1.of(text);
    Script script = compiled(table, sha);
    if (script == null) {
      script = Script.compile(text, sha);
      add(table, script);
    }
    hints.set(hintIndex(table, text), sha);
    return script;
  }

  /**
   * Like {@link #findOrCompile}, for a node that only forwards the script. Returns its SHA-1.
   *
   * @throws RefusalException it does not compile
   */
  public String remember(int table, byte[] text) {
    String sha = Sha1.of(text);
    if (source(table, sha) == null) {
      add(table, Script.compile(text, sha));
    }
    return sha;
  }

  /**
   * Keeps a script until {@link #clear}, and returns its SHA-1.
   *
   * @throws RefusalException it does not compile, or there is no room
   */
  public String load(int table, byte[] text) {
    String sha = Sha1.of(text);
    ScriptSource known = source(table, sha);
    keep(table, sha, known == null ? new ScriptSource(Script.compile(text, sha)) : known);
    return sha;
  }

  private synchronized void keep(int table, String sha, ScriptSource source) {
    loaded.add(tables.scope(table), sha, source);
    evaluated.remove(tables.scope(table), sha);
  }

  private synchronized void add(int table, Script script) {
    if (loaded.get(tables.scope(table), script.sha()) == null) {
      evaluated.add(tables.scope(table), script.sha(), new ScriptSource(script));
    }
    compiled.add(tables.scope(table), script.sha(), script);
  }

  /** How many scripts a table has here. */
  public synchronized int count(int table) {
    return loaded.count(tables.scope(table)) + evaluated.count(tables.scope(table));
  }

  public synchronized long loadedBytes() {
    return loaded.bytes();
  }

  public long maxLoadedBytes() {
    return loaded.maxBytes();
  }

  public synchronized void clear(int table) {
    int scope = tables.scope(table);
    loaded.clear(scope);
    evaluated.clear(scope);
    compiled.clear(scope);
  }
}
