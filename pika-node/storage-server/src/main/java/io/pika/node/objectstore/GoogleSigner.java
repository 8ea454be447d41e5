package io.pika.node.objectstore;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.scheme.AwsV4AuthScheme;
import software.amazon.awssdk.http.auth.spi.scheme.AuthScheme;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignRequest;
import software.amazon.awssdk.http.auth.spi.signer.AsyncSignedRequest;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.IdentityProviders;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Cloud Storage refuses a request with both {@code x-amz} and {@code x-goog} headers, and Amazon's signature adds the former. So a create-only
 * PUT gets Google's variant of that signature, GOOG4-HMAC-SHA256, which takes the same keys. Other requests get Amazon's.
 */
final class GoogleSigner implements AuthScheme<AwsCredentialsIdentity>, HttpSigner<AwsCredentialsIdentity> {
  private static final String ALGORITHM = "GOOG4-HMAC-SHA256";
  /** The signed Content-MD5 covers the body. */
  private static final String PAYLOAD = "UNSIGNED-PAYLOAD";
  private static final DateTimeFormatter TIME = DateTimeFormatter
      .ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final AwsV4AuthScheme amazon = AwsV4AuthScheme.create();

  @Override
  public String schemeId() {
    return amazon.schemeId();
  }

  @Override
  public IdentityProvider<AwsCredentialsIdentity> identityProvider(IdentityProviders providers) {
    return amazon.identityProvider(providers);
  }

  @Override
  public HttpSigner<AwsCredentialsIdentity> signer() {
    return this;
  }

  @Override
  public SignedRequest sign(SignRequest<? extends AwsCredentialsIdentity> request) {
    if (S3Provider.GOOGLE.createOnly().keySet().stream()
        .noneMatch(name -> request.request().firstMatchingHeader(name).isPresent())) {
      return amazon.signer().sign(request);
    }
    String time = TIME.format(request.requireProperty(SIGNING_CLOCK, Clock.systemUTC()).instant());
    return SignedRequest.builder().request(sign(request.request(), request.identity(), time))
        .payload(request.payload().orElse(null)).build();
  }

  @Override
  public CompletableFuture<AsyncSignedRequest> signAsync(
      AsyncSignRequest<? extends AwsCredentialsIdentity> request) {
    return CompletableFuture
        .failedFuture(new UnsupportedOperationException("only the synchronous client is used"));
  }

  /** The request must have no query. */
  static SdkHttpRequest sign(SdkHttpRequest request, AwsCredentialsIdentity keys, String time) {
    SdkHttpRequest.Builder signed = request.toBuilder().putHeader("x-goog-date", time)
        .putHeader("x-goog-content-sha256", PAYLOAD)
        .putHeader("Host",
            request.host() + (SdkHttpUtils.isUsingStandardPort(request.protocol(), request.port())
                ? ""
                : ":" + request.port()));
    Map<String, String> covered = new TreeMap<>();
    signed.build().forEachHeader((given, values) -> {
      String name = given.toLowerCase(Locale.ROOT);
      if (name.startsWith("x-amz-")) {
        signed.removeHeader(given);
      } else if (name.startsWith("x-goog-") || name.equals("host") || name.equals("content-md5")) {
        covered.put(name, String.join(",", values));
      }
    });
    String names = String.join(";", covered.keySet());
    StringBuilder canonical = new StringBuilder(request.method() + "\n" + request.encodedPath() + "\n\n");
    covered.forEach((name, value) -> canonical.append(name).append(':').append(value).append('\n'));
    canonical.append('\n').append(names).append('\n').append(PAYLOAD);
    String scope = time.substring(0, time.indexOf('T')) + "/auto/storage/goog4_request";
    return signed
        .putHeader("Authorization",
            ALGORITHM + " Credential=" + keys.accessKeyId() + "/" + scope + ", SignedHeaders=" + names
                + ", Signature=" + signature(keys.secretAccessKey(), time, scope, canonical.toString()))
        .build();
  }

  private static String signature(String secret, String time, String scope, String canonicalRequest) {
    try {
      byte[] key = utf8("GOOG4" + secret);
      for (String part : scope.split("/", -1)) {
        key = hmac(key, part);
      }
      String digest = HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(utf8(canonicalRequest)));
      return HexFormat.of().formatHex(hmac(key, String.join("\n", ALGORITHM, time, scope, digest)));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
    return mac.doFinal(utf8(text));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
