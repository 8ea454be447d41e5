package io.pika.tests.tenant;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.pika.core.grpc.CredentialHeader;
import io.pika.core.model.NodeInfo;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.proxy.peer.ClusterSecret;
import io.pika.proxy.peer.PeerOptions;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerPool;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerStreams;
import io.pika.proxy.peer.PeerTransport;
import io.pika.proxy.peer.SystemTimer;
import io.pika.proxy.protocol.Request;
import io.pika.testkit.process.ServerlessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Calls the gRPC and peer ports of a test cluster as one of its nodes would. */
final class InternalCalls implements AutoCloseable {
  private static final int TIMEOUT_MS = (int) ServerlessCluster.TIMEOUT.toMillis();

  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private final PeerTransport transport = PeerTransport.start(1, "test-peer");
  private final SystemTimer timer = new SystemTimer();

  /** The methods of every service in the proto files. */
  @SuppressWarnings("unchecked") // All messages are protobuf.
  static List<MethodDescriptor<Message, Message>> methods() throws IOException, ReflectiveOperationException {
    List<MethodDescriptor<Message, Message>> methods = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("../pika-core/src/main/proto/io/pika/core/rpc"))) {
      for (Path file : files.sorted().toList()) {
        Matcher service = Pattern.compile("(?m)^service (\\w+)").matcher(Files.readString(file));
        while (service.find()) {
          Object descriptor = Class.forName("io.pika.core.rpc." + service.group(1) + "Grpc")
              .getMethod("getServiceDescriptor").invoke(null);
          ((ServiceDescriptor) descriptor).getMethods()
              .forEach(method -> methods.add((MethodDescriptor<Message, Message>) method));
        }
      }
    }
    return methods;
  }

  /** Sets the fields with these names at any depth, and the first alternative of each oneof. */
  @SuppressWarnings("unchecked") // A builder builds its own message type.
  static <Q extends Message> Q request(MethodDescriptor<Q, ?> method, Map<String, Object> fields) {
    return (Q) fill(method.parseRequest(InputStream.nullInputStream()).toBuilder(), fields);
  }

  private static Message fill(Message.Builder message, Map<String, Object> fields) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()
          || (field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof()))) {
        continue;
      }
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        message.setField(field, fill(message.newBuilderForField(field), fields));
      } else {
        Object value = fields.get(field.getName());
        message.setField(field,
            field.getDefaultValue().getClass().isInstance(value) ? value : field.getDefaultValue());
      }
    }
    return message.build();
  }

  Channel to(String port, String credential) {
    Channel channel = channels.computeIfAbsent(port,
        _ -> NettyChannelBuilder.forAddress("127.0.0.1", Integer.parseInt(port)).usePlaintext().build());
    return ClientInterceptors.intercept(channel, new CredentialHeader(() -> credential));
  }

  /** Sends one message to a method of any kind. */
  static <Q, A> Iterator<A> replies(Channel channel, MethodDescriptor<Q, A> method, Q request) {
    return ClientCalls.blockingServerStreamingCall(channel, method,
        CallOptions.DEFAULT.withDeadlineAfter(ServerlessCluster.TIMEOUT), request);
  }

  static <Q> Status.Code status(Channel channel, MethodDescriptor<Q, ?> method, Q request) {
    try {
      boolean _ = replies(channel, method, request).hasNext();
      return Status.Code.OK;
    } catch (StatusRuntimeException refused) {
      return refused.getStatus().getCode();
    }
  }

  PeerOutcome send(int self, ClusterSecret key, NodeInfo to, int table, String command) {
    Topology topology = new Topology();
    topology.apply(new TopologyChange(1, true, List.of(to), List.of(), List.of(), List.of()));
    try (PeerPool pool = new PeerPool(self, topology, key, PeerOptions.DEFAULTS, transport, timer,
        new SecureRandom())) {
      CompletableFuture<PeerOutcome> outcome = new CompletableFuture<>();
      pool.send(to.id(), new PeerRequest(table, 0, 0, 1, PeerRequest.Order.NONE, 2, TIMEOUT_MS,
          Request.of(command.split(" ", -1)).raw()), outcome::complete);
      if (outcome.join() instanceof PeerOutcome.Answered answered) {
        answered.reply().release();
      }
      return outcome.join();
    }
  }

  boolean opensReplicationStream(int self, ClusterSecret key, NodeInfo to) {
    CompletableFuture<Boolean> opened = new CompletableFuture<>();
    new PeerStreams(self, key, PeerOptions.DEFAULTS, transport, timer, new SecureRandom()).open(to, _ -> {
      opened.complete(true);
      throw new IllegalStateException("the stream is not used");
    }, () -> opened.complete(false));
    return opened.join();
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    timer.close();
    var _ = transport.group().shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
