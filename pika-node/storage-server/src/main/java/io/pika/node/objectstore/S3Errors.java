package io.pika.node.objectstore;

import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.ObjectStoreException.Kind;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Turns the SDK's exceptions into errors for operators. They repeat the server's message, which often is the only clue. */
record S3Errors(S3Location location) {
  private static final int MAX_MESSAGE_CHARS = 600;
  private static final Set<String> TEMPORARY = Set.of("RequestTimeout", "BadDigest", "IncompleteBody",
      "XMinioAdminBucketQuotaExceeded", "QuotaExceeded", "IDPCommunicationError");

  ObjectStoreException of(String method, String key, RuntimeException failure) {
    String request = method + " " + key;
    AwsServiceException reply = cause(failure, AwsServiceException.class);
    if (reply == null) {
      return withoutReply(request, failure);
    }
    AwsErrorDetails details = Objects.requireNonNullElse(reply.awsErrorDetails(),
        AwsErrorDetails.builder().build());
    String code = printable(details.errorCode());
    if (code.equals("NoSuchKey")) {
      return ObjectStoreException.notFound(location.url(), key);
    }
    int status = reply.statusCode();
    boolean temporary = (status >= 500 && status != 501) || status == 408 || status == 409
        || reply.isThrottlingException() || TEMPORARY.contains(code);
    String message = printable(details.errorMessage());
    return ObjectStoreException.failed(temporary ? Kind.UNAVAILABLE : Kind.MISCONFIGURED, location.url(),
        explain(reply, code) + (message.isEmpty() ? "" : "; the server says: " + message),
        (request + ": HTTP " + status + " " + code).strip()
            + (reply.requestId() == null ? "" : ", request id " + printable(reply.requestId())));
  }

  private ObjectStoreException withoutReply(String request, RuntimeException failure) {
    String message = String.valueOf(failure.getMessage()).replaceFirst(" \\(SDK Attempt Count: \\d+\\)", "");
    CertificateException untrusted = cause(failure, CertificateException.class);
    if (untrusted != null) {
      return ObjectStoreException.failed(Kind.UNAVAILABLE, location.url(),
          "its certificate is not accepted; for a private CA, set s3-ca-file: " + untrusted.getMessage(),
          request);
    }
    // The SDK has no exception type for this, and its message fills a screen.
    return message.startsWith("Unable to load credentials")
        ? ObjectStoreException.failed(Kind.MISCONFIGURED, location.url(),
            "no AWS credentials found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a profile or an instance role",
            request)
        : ObjectStoreException.failed(Kind.UNAVAILABLE, location.url(), message, request);
  }

  private String explain(AwsServiceException reply, String code) {
    if (!(reply instanceof S3Exception)) {
      return "the role could not be assumed";
    }
    return switch (code) {
      case "NoSuchBucket" -> "bucket '" + location.bucket() + "' does not exist";
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
        "the credentials were rejected";
      case "XMinioStorageFull", "XMinioAdminBucketQuotaExceeded", "QuotaExceeded" ->
        "it is full; drop a table, shorten a retention or delete a backup";
      case "AccessDenied" -> "access denied";
      case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
        "the bucket is in another region; set s3-region";
      default -> reply.isThrottlingException() ? "requests are being throttled" : "the request failed";
    };
  }

  private static String printable(@Nullable String text) {
    String line = Objects.toString(text, "").replaceAll("\\p{C}+", " ").strip();
    return line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARS));
  }

  private static <T extends Throwable> @Nullable T cause(Throwable failure, Class<T> type) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (type.isInstance(each)) {
        return type.cast(each);
      }
    }
    return null;
  }
}
