package io.pika.manager.metadata.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.pika.core.meta.Lease;
import io.pika.core.meta.MetadataStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Uses a fake etcd that checks the auth token at lease renewal, which the etcd 3.4 of the other tests does not do. */
final class EtcdTokenTest {
  private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token",
      Metadata.ASCII_STRING_MARSHALLER);

  private volatile String validToken = "first";

  @Test
  void idleLeaderRenewsItsLeaseAfterItsTokenHasExpired() throws IOException {
    Server etcd = startEtcd();
    try (MetadataStore store = EtcdMetadataStore
        .open(new EtcdOptions(List.of("http://127.0.0.1:" + etcd.getPort()), "/pika/",
            new EtcdOptions.Login("manager", "secret"), null, Duration.ofSeconds(30)))) {
      Lease lease = store.grant(Duration.ofSeconds(5));
      assertThat(lease.keepAlive()).isTrue();
      validToken = "second";
      assertThat(lease.keepAlive()).isTrue();
    } finally {
      etcd.shutdownNow();
    }
  }

  private Server startEtcd() throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(new Auth())
        .addService(ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
            .addMethod(KVGrpc.getRangeMethod(), authenticated(RangeResponse.getDefaultInstance())).build())
        .addService(ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
            .addMethod(LeaseGrpc.getLeaseGrantMethod(),
                authenticated(LeaseGrantResponse.newBuilder().setID(1).build()))
            .addMethod(LeaseGrpc.getLeaseKeepAliveMethod(),
                authenticated(LeaseKeepAliveResponse.newBuilder().setTTL(5).build()))
            .build())
        .build().start();
  }

  private <Q, R> ServerCallHandler<Q, R> authenticated(R response) {
    return (call, headers) -> {
      call.request(1);
      return new ServerCall.Listener<>() {
        @Override
        public void onMessage(Q request) {
          if (validToken.equals(headers.get(TOKEN))) {
            call.sendHeaders(new Metadata());
            call.sendMessage(response);
            call.close(Status.OK, new Metadata());
          } else {
            call.close(Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"),
                new Metadata());
          }
        }
      };
    };
  }

  private final class Auth extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
      out.onNext(AuthenticateResponse.newBuilder().setToken(validToken).build());
      out.onCompleted();
    }
  }
}
