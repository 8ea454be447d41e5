package io.pika.node.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.core.model.ReadConsistency;
import io.pika.core.model.Table;
import io.pika.core.topology.Topology;
import io.pika.node.acl.User;
import io.pika.node.gateway.region.Splice;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps a connection's session logged in with the token of its current request. A reverse proxy may send a different one each time. */
final class TokenLogin {
  private static final byte[] AUTH = "AUTH".getBytes(StandardCharsets.US_ASCII);

  private final ClientConnection connection;
  private final RespClient client;
  private final Predicate<Session> admits;
  private final Topology topology;
  private @Nullable Bytes current;
  /** The definition of the ACL user that accepted the token. A Redis connection outlives its password, but a token must not. */
  private @Nullable User acceptedBy;
  private boolean isNew = true;

  TokenLogin(ClientConnection connection, RespClient client, Predicate<Session> admits, Topology topology) {
    this.connection = connection;
    this.client = client;
    this.admits = admits;
    this.topology = topology;
  }

  /** @param done gets null on success, and at once if the session has this token */
  void ensure(Bytes token, Consumer<@Nullable HttpError> done) {
    boolean isSame = current != null && MessageDigest.isEqual(token.array(), current.array());
    boolean isRelayed = !isNew && Splice.isJoined(connection.channel());
    if (isSame && (isRelayed || (admits.test(connection.session()) && aclUser() == acceptedBy))) {
      chooseConsistency();
      done.accept(null);
      return;
    }
    if (isRelayed) {
      done.accept(new HttpError(HttpResponseStatus.MISDIRECTED_REQUEST,
          "ERR this connection is relayed to another region; send the request on a new one"));
      return;
    }
    Request auth = Request.of(AUTH, token.array());
    List<Request> requests = isNew ? List.of(auth) : List.of(Request.of("RESET"), auth);
    isNew = false;
    current = null;
    client.call(requests, replies -> done.accept(conclude(token, replies)));
  }

  private @Nullable HttpError conclude(Bytes token, List<byte[]> replies) {
    String error = replies.stream().filter(Resp::isError).map(Resp::text).findFirst().orElse(null);
    if (error != null) {
      return error.startsWith("WRONGPASS invalid")
          ? wrongToken(token)
          : new HttpError(statusOf(error), error);
    }
    // AUTH accepts a wrong password that could be meant for the next SELECT.
    if (connection.session().isUnproven()) {
      return wrongToken(token);
    }
    current = token;
    acceptedBy = admits.test(connection.session()) ? aclUser() : null;
    chooseConsistency();
    return null;
  }

  private static HttpResponseStatus statusOf(String error) {
    // The token of a throttled address was not checked, and may be valid.
    if (error.startsWith("WRONGPASS too many")) {
      return HttpResponseStatus.TOO_MANY_REQUESTS;
    }
    return error.startsWith("WRONGPASS")
        ? HttpResponseStatus.UNAUTHORIZED
        : HttpResponseStatus.SERVICE_UNAVAILABLE;
  }

  private static HttpError wrongToken(Bytes token) {
    return new HttpError(HttpResponseStatus.UNAUTHORIZED, LoginToken.decode(token.array()).isPresent()
        ? "WRONGPASS the token is invalid or was revoked"
        : "WRONGPASS the token is invalid: it must name the user, as those of pika connection-string --new-token do."
            + " A password or a token of the console does not");
  }

  /** Up to date after {@link #admits} has run. */
  private @Nullable User aclUser() {
    Session session = connection.session();
    return session.user() == null ? null : session.judge();
  }

  /** An application's requests use many connections, so a session's guarantee would not let it read its own writes. */
  private void chooseConsistency() {
    Table table = topology.table(connection.session().table());
    connection.session().readConsistency(
        table == null || table.readConsistency() == ReadConsistency.SESSION ? ReadConsistency.STRONG : null);
  }

  /** The next request starts with a clean session. */
  void forget() {
    current = null;
  }

  int tenant() {
    return connection.session().tenant();
  }
}
