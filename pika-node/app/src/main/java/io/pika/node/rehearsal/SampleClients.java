package io.pika.node.rehearsal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pika.node.compute.SampleReads;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.StreakFrame;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plays a gateway with busy clients: sends the sample table tagged frames and single commands. The compiler optimizes only the branches
 * that it has seen, so the workload varies keys, sizes and the number of requests per commit. For one thread.
 */
public final class SampleClients {
  public static final int STORED_KEYS = 4096;
  private static final int KEYS = 2 * STORED_KEYS;
  /** Long enough for an activation to prewarm its cache, and too short to fill its write buffer. */
  public static final int STEPS_PER_WAKE = 100;
  private static final int MAX_CLIENTS = 8;
  private static final int PIPELINE = 16;
  private static final int COLLECTIONS = 64;
  private static final int MAX_VALUE_BYTES = 256;
  private static final int TIMEOUT_MS = 30_000;
  private static final int PROTOCOL = 2;
  /** $k is a string's key, $c a collection's number, $n a number and $v a value. */
  private static final List<String> COMMON = List.of("HSET hash:$c field:$n $v", "HGET hash:$c field:$n",
      "HMGET hash:$c field:$n field:$n", "INCR counter:$c", "SET $k $v EX 3600", "EXPIRE $k 3600", "DEL $k",
      "EXISTS $k", "LPUSH list:$c $v", "RPOP list:$c", "SADD set:$c $n", "ZADD sorted:$c $n member:$n",
      "ZRANGE sorted:$c 0 4");

  private final SampleManager manager;
  private final Upstream peers;
  private final SplittableRandom random = new SplittableRandom(1);
  private final Semaphore outcomes = new Semaphore(0);
  private volatile @Nullable String failure;
  private int unanswered;
  private long steps;
  private long epoch;
  private long sequence;

  public SampleClients(SampleManager manager, Upstream peers) {
    this.manager = manager;
    this.peers = peers;
  }

  /** Sends a few batches of requests and waits for the replies. Fails if one is not executed, or gets an error. */
  public void step() throws IOException, InterruptedException {
    if (steps++ % STEPS_PER_WAKE == 0) {
      epoch = manager.wake();
    }
    Supplier<Request> set = () -> request("SET $k $v");
    Supplier<Request> get = () -> request("GET $k");
    String template = COMMON.get(random.nextInt(COMMON.size()));
    for (Supplier<Request> commands : List.of(set, get, () -> request(template))) {
      for (int client = random.nextInt(MAX_CLIENTS) + 1; client > 0; client--) {
        sendFrame(Stream.generate(commands).limit(PIPELINE).toList(), client);
      }
      awaitReplies();
      for (int client = random.nextInt(MAX_CLIENTS) + 1; client > 0; client--) {
        sendCommand(commands.get(), client);
      }
      awaitReplies();
    }
  }

  private Request request(String template) {
    String[] words = template.split(" ", -1);
    for (int i = 0; i < words.length; i++) {
      int placeholder = words[i].indexOf('$');
      if (placeholder >= 0) {
        words[i] = words[i].substring(0, placeholder) + argument(words[i].charAt(placeholder + 1));
      }
    }
    return Request.of(words);
  }

  private String argument(char placeholder) {
    return switch (placeholder) {
      case 'k' -> SampleReads.key(random.nextInt(KEYS));
      case 'c' -> Integer.toString(random.nextInt(COLLECTIONS));
      case 'n' -> Integer.toString(random.nextInt(KEYS));
      default -> "v".repeat(random.nextInt(1, MAX_VALUE_BYTES));
    };
  }

  /** Each request has one key. Those that the node leaves out are not sent again. */
  private void sendFrame(List<Request> requests, int client) {
    ByteBuf frame = Unpooled.buffer(StreakFrame.routeBytes(requests.size()));
    StreakFrame.begin(frame, requests.size());
    for (int row = 0; row < requests.size(); row++) {
      StreakFrame.route(frame, row, 0, epoch);
      frame.writeBytes(requests.get(row).raw());
    }
    boolean writes = requests.stream().map(Request::command)
        .anyMatch(command -> command != null && command.spec().mayWrite());
    send(
        new PeerRequest(SampleManager.TABLE, 0, 0, epoch, PeerRequest.Order.NONE, PROTOCOL, TIMEOUT_MS, frame,
            client, writes ? nextTag() : RequestTag.REPEATABLE));
  }

  private void sendCommand(Request request, int client) {
    send(new PeerRequest(SampleManager.TABLE, 0, 0, epoch,
        unanswered == 0 ? PeerRequest.Order.FIRST : PeerRequest.Order.NEXT, PROTOCOL, TIMEOUT_MS,
        request.raw(), client, nextTag()));
  }

  private RequestTag nextTag() {
    long next = sequence++;
    return new RequestTag(epoch, unanswered, 0, next, next - unanswered, 0, false);
  }

  private void send(PeerRequest request) {
    unanswered++;
    peers.send(SampleManager.NODE, request, this::answered);
  }

  private void answered(PeerOutcome outcome) {
    if (outcome instanceof PeerOutcome.Answered(ByteBuf reply)) {
      if (reply.isReadable() && reply.getByte(reply.readerIndex()) == '-') {
        failure = reply.toString(StandardCharsets.UTF_8);
      }
      reply.release();
    } else {
      failure = outcome.toString();
    }
    outcomes.release();
  }

  /** Every request has an outcome by its timeout. */
  private void awaitReplies() throws IOException, InterruptedException {
    outcomes.acquire(unanswered);
    unanswered = 0;
    if (failure != null) {
      throw new IOException("a sample request failed: " + failure);
    }
  }
}
