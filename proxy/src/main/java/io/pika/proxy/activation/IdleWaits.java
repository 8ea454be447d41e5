package io.pika.proxy.activation;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Serverless;
import io.pika.proxy.protocol.KeyFinder;
import io.pika.proxy.protocol.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The blocking commands that are known to find nothing in a suspended table. Its last compute node writes the list, and gateways let these
 * commands wait without waking the table. A missing entry only costs a wake, so a list of an unknown version counts as empty.
 *
 * <pre>
 * | version 1 | entry... |
 * entry: | fingerprint 16 | length 2 | stream ids, separated by spaces |
 * </pre>
 *
 * The ids replace the last arguments of an XREAD that uses {@code $}. Other entries have none.
 */
public final class IdleWaits {
  private static final byte VERSION = 1;
  private static final int FINGERPRINT_BYTES = 16;
  private static final int HEADER_BYTES = FINGERPRINT_BYTES + Short.BYTES;
  private static final byte[] IGNORED = {};

  private final ByteBuffer out = ByteBuffer.allocate(Serverless.Activation.MAX_IDLE_WAITS_BYTES).put(VERSION);
  private final Set<Bytes> added = new HashSet<>();

  /**
   * Adds a command that finds nothing, if there is room.
   *
   * @param resolved the same command with explicit stream ids
   */
  public void add(Request asked, Request resolved) {
    put(resolved, "");
    put(asked, IntStream.range(0, asked.size()).dropWhile(i -> Arrays.equals(asked.arg(i), resolved.arg(i)))
        .mapToObj(resolved::text).collect(Collectors.joining(" ")));
  }

  private void put(Request request, String ids) {
    Bytes fingerprint = fingerprint(request);
    if (out.remaining() >= HEADER_BYTES + ids.length() && added.add(fingerprint)) {
      out.put(fingerprint.array()).putShort((short) ids.length())
          .put(ids.getBytes(StandardCharsets.US_ASCII));
    }
  }

  public byte[] encode() {
    return Arrays.copyOf(out.array(), added.isEmpty() ? 0 : out.position());
  }

  /** Returns the command with explicit stream ids if it is known to find nothing. */
  public static Optional<Request> find(Bytes encoded, Request request) {
    ByteBuffer in = ByteBuffer.wrap(encoded.array());
    if (!in.hasRemaining() || in.get() != VERSION) {
      return Optional.empty();
    }
    byte[] wanted = fingerprint(request).array();
    byte[] fingerprint = new byte[FINGERPRINT_BYTES];
    while (in.remaining() >= HEADER_BYTES) {
      int length = Short.toUnsignedInt(in.get(fingerprint).getShort());
      if (length > in.remaining()) {
        break;
      }
      if (Arrays.equals(fingerprint, wanted)) {
        String ids = new String(in.array(), in.position(), length, StandardCharsets.US_ASCII);
        return ids.isEmpty() ? Optional.of(request) : withIds(request, ids.split(" ", -1));
      }
      in.position(in.position() + length);
    }
    return Optional.empty();
  }

  private static Optional<Request> withIds(Request request, String[] ids) {
    byte[][] words = request.args().clone();
    if (ids.length >= words.length) {
      return Optional.empty();
    }
    for (int i = 0; i < ids.length; i++) {
      words[words.length - ids.length + i] = ids[i].getBytes(StandardCharsets.US_ASCII);
    }
    return Optional.of(Request.of(words));
  }

  /**
   * Equal for commands that differ only in their timeout, their consumer name or the order of the keys to pop from, which job queues rotate.
   *
   * @param request a blocking command with a valid arity and timeout
   */
  public static Bytes fingerprint(Request request) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (byte[] word : normalized(request)) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(word.length).array());
        digest.update(word);
      }
      return Bytes.of(Arrays.copyOf(digest.digest(), FINGERPRINT_BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static byte[][] normalized(Request request) {
    byte[][] words = request.args().clone();
    words[0] = request.text(0).toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
    switch (request.command()) {
      case BLPOP, BRPOP, BZPOPMIN, BZPOPMAX -> {
        words[words.length - 1] = IGNORED;
        sortKeys(request, words);
      }
      case BLMPOP, BZMPOP -> {
        words[1] = IGNORED;
        sortKeys(request, words);
      }
      case BLMOVE, BRPOPLPUSH -> words[words.length - 1] = IGNORED;
      case XREAD, XREADGROUP -> normalizeStreamOptions(request, words);
      case null, default -> throw new IllegalArgumentException(request + " does not block");
    }
    return words;
  }

  private static void sortKeys(Request request, byte[][] words) {
    int[] keys = KeyFinder.keyPositions(request);
    if (keys.length > 1) {
      Arrays.sort(words, keys[0], keys[0] + keys.length, Arrays::compareUnsigned);
    }
  }

  /** Of several BLOCK options only the last has been validated, so the others stay. */
  private static void normalizeStreamOptions(Request request, byte[][] words) {
    int timeout = 0;
    for (int i = 1; i + 2 < words.length && !request.argIs(i, "STREAMS"); i++) {
      if (request.argIs(i, "GROUP")) {
        i += 2;
        words[i] = IGNORED;
      } else if (request.argIs(i, "BLOCK")) {
        timeout = ++i;
      }
    }
    if (timeout > 0) {
      words[timeout] = IGNORED;
    }
  }
}
