package io.pika.cli.redis;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a server: commands go into a buffer, {@link #flush} sends them, replies are read in their order. For
 * one thread, but one may send while another reads. The reply timeout ends a read, and a write that makes no progress.
 */
public final class RedisConnection implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int CONNECT_MS = 5_000;
  /** A Redis server without TLS never answers the greeting. */
  private static final int HANDSHAKE_MS = 10_000;
  private static final int LINE_MAX = 64 << 10;
  /** Before the text of a verbatim string stands what it is, such as txt: */
  private static final int VERBATIM_FORM = 4;
  private static final byte[] LINE_END = {'\r', '\n'};

  private final Socket socket;
  private final InputStream in;
  private final TimedOutput timed;
  private final OutputStream out;

  private RedisConnection(Socket socket) throws IOException {
    this.socket = socket;
    this.timed = new TimedOutput(socket);
    this.in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
    this.out = new BufferedOutputStream(timed, BUFFER_BYTES);
  }

  /** Connects, logs in and selects. Throws {@link RedisTrouble} where that is refused. */
  public static RedisConnection open(RedisAddress address, Duration replyTimeout) throws IOException {
    RedisConnection connection = connect(address, replyTimeout);
    try {
      connection.login(address);
      String database = address.database();
      if (database != null) {
        connection.demand("SELECT", database);
      }
      return connection;
    } catch (IOException trouble) {
      connection.close();
      throw trouble;
    }
  }

  private static RedisConnection connect(RedisAddress address, Duration replyTimeout) throws IOException {
    return connect(address, replyTimeout, address.trust());
  }

  /**
   * Connects, and no more.
   *
   * @param replyTimeout zero: for those that somebody waits for who can end it
   * @param trust whose certificates are believed; null: those that the JDK believes
   */
  public static RedisConnection connect(RedisAddress address, Duration replyTimeout,
      @Nullable SSLContext trust)
      throws IOException {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setKeepAlive(true);
      // RFC 6761 reserves these names for loopback, but not every resolver knows them.
      String host = address.host().endsWith(".localhost") ? "localhost" : address.host();
      socket.connect(new InetSocketAddress(host, address.port()), CONNECT_MS);
      if (address.tls()) {
        socket.setSoTimeout(HANDSHAKE_MS);
        socket = encrypted(socket, address, trust);
      }
      RedisConnection connection = new RedisConnection(socket);
      connection.replyTimeout(replyTimeout);
      return connection;
    } catch (IOException trouble) {
      socket.close();
      String hint = trouble.getCause() instanceof CertificateException
          ? "; a private CA needs --ca-file, or --source-ca-file for the source of an import"
          : "";
      throw new IOException(address + " cannot be reached: " + trouble.getMessage() + hint, trouble);
    }
  }

  /** The certificate has to be that of the host asked for. The JDK also sends that name by SNI. */
  private static Socket encrypted(Socket plain, RedisAddress address, @Nullable SSLContext trust)
      throws IOException {
    SSLSocketFactory factory = trust == null
        ? (SSLSocketFactory) SSLSocketFactory.getDefault()
        : trust.getSocketFactory();
    SSLSocket socket = (SSLSocket) factory.createSocket(plain, address.host(), address.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    try {
      socket.startHandshake();
    } catch (SocketTimeoutException silent) {
      throw new IOException("it does not answer the TLS handshake; if that port has no TLS, write redis://",
          silent);
    } catch (SSLException refused) {
      // The JDK has no exception of its own for an answer in plain text.
      if (String.valueOf(refused.getMessage()).contains("nrecognized SSL message")) {
        throw new IOException("that port does not use TLS; write redis://", refused);
      }
      throw refused;
    }
    return socket;
  }

  private void login(RedisAddress address) throws IOException {
    String user = address.user();
    String password = address.password();
    if (password == null) {
      return;
    }
    RedisReply reply = user == null ? call("AUTH", password) : call("AUTH", user, password);
    if (reply.isError()) {
      throw new RedisTrouble(reply.text() + (password.isEmpty() && user != null && user.contains("/")
          ? " No password was given; a tenant's table needs its own, or that of tenant "
              + user.substring(0, user.indexOf('/'))
          : ""));
    }
  }

  /** A command whose reply is awaited; throws {@link RedisTrouble} with the server's words if it is an error. */
  public RedisReply demand(String... words) throws IOException {
    RedisReply reply = call(words);
    if (reply.isError()) {
      throw new RedisTrouble(reply.text());
    }
    return reply;
  }

  public RedisReply call(String... words) throws IOException {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(StandardCharsets.UTF_8);
    }
    return call(bytes);
  }

  public RedisReply call(byte[]... words) throws IOException {
    send(words);
    flush();
    return read();
  }

  public void send(byte[]... words) throws IOException {
    head('*', words.length);
    for (byte[] word : words) {
      head('$', word.length);
      out.write(word);
      out.write(LINE_END);
    }
  }

  private void head(char type, int number) throws IOException {
    out.write(type);
    out.write(Integer.toString(number).getBytes(StandardCharsets.US_ASCII));
    out.write(LINE_END);
  }

  public void flush() throws IOException {
    out.flush();
  }

  public RedisReply read() throws IOException {
    int type = next();
    return switch (type) {
      case '+' -> new RedisReply.Simple(line());
      case '-' -> new RedisReply.Err(line());
      case ':' -> new RedisReply.Int(number());
      case '$' -> bulk(number());
      case '*', '>' -> items(number());
      case '_' -> {
        line();
        yield RedisReply.NIL;
      }
      case ',' -> new RedisReply.Decimal(line());
      case '(' -> new RedisReply.Simple(line());
      case '#' -> new RedisReply.Truth(line().equals("t"));
      case '=' -> verbatim(bulk(number()));
      case '~' -> new RedisReply.Members(values(number()));
      case '%' -> new RedisReply.Pairs(values(2 * number()));
      default ->
        throw new RedisTrouble("invalid Redis protocol reply: it begins with byte " + type);
    };
  }

  /** A line as it is; for the parts of a replica's stream that are no replies. */
  public String line() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int each = next(); each != '\n'; each = next()) {
      text.append((char) each);
      if (text.length() > LINE_MAX) {
        throw new RedisTrouble("invalid Redis protocol reply: unterminated line");
      }
    }
    int length = text.length();
    return length > 0 && text.charAt(length - 1) == '\r' ? text.substring(0, length - 1) : text.toString();
  }

  /** False when the other side has ended it. For moments at which no reply is on its way. */
  public boolean isOpen() {
    try {
      int patienceMs = socket.getSoTimeout();
      socket.setSoTimeout(1);
      in.mark(1);
      try {
        boolean more = in.read() >= 0;
        in.reset();
        return more;
      } catch (SocketTimeoutException silent) {
        return true;
      } finally {
        socket.setSoTimeout(patienceMs);
      }
    } catch (IOException broken) {
      return false;
    }
  }

  public void replyTimeout(Duration timeout) throws IOException {
    socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
    timed.timeout(timeout);
  }

  /** What comes is read by somebody else from now on. */
  public InputStream in() {
    return in;
  }

  private RedisReply bulk(long length) throws IOException {
    if (length < 0) {
      return RedisReply.NIL;
    }
    byte[] bytes = in.readNBytes(Math.toIntExact(length));
    if (bytes.length < length) {
      throw closed();
    }
    line();
    return new RedisReply.Bulk(bytes);
  }

  /** | txt: | text | */
  private static RedisReply verbatim(RedisReply bulk) throws IOException {
    byte[] bytes = bulk.bytes();
    return new RedisReply.Verbatim(
        Arrays.copyOfRange(bytes, Math.min(VERBATIM_FORM, bytes.length), bytes.length));
  }

  private RedisReply items(long count) throws IOException {
    return count < 0 ? RedisReply.NIL : new RedisReply.Items(values(count));
  }

  private List<RedisReply> values(long count) throws IOException {
    List<RedisReply> values = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      values.add(read());
    }
    return values;
  }

  private long number() throws IOException {
    String digits = line();
    try {
      return Long.parseLong(digits);
    } catch (NumberFormatException none) {
      throw new RedisTrouble("invalid Redis protocol reply: expected a number, got " + digits);
    }
  }

  private int next() throws IOException {
    int each = in.read();
    if (each < 0) {
      throw closed();
    }
    return each;
  }

  private static EOFException closed() {
    return new EOFException("the server closed the connection");
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException gone) {
      // It is of no more use whatever happens.
      return;
    }
  }
}
