package io.pika.manager.kubernetes;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.pika.core.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The connection to the API server, and the names that the Helm chart gives to one cluster's objects. */
record Release(KubernetesClient client, String name) {
  static final int TIMEOUT_MS = 10_000;
  static final PatchContext MERGE_PATCH = PatchContext.of(PatchType.JSON_MERGE);

  /** Sends no request, so a manager starts while the API server is down. */
  static Release of(Settings settings) {
    Config config = Config.empty();
    config.setMasterUrl(settings.get(KubernetesSettings.URL).replaceFirst("/*$", "/"));
    config.setNamespace(settings.get(KubernetesSettings.NAMESPACE));
    config.setCaCertFile(settings.get(KubernetesSettings.CA_FILE).toString());
    config.setOauthTokenProvider(() -> token(settings.get(KubernetesSettings.TOKEN_FILE)));
    config.setUserAgent("pika-manager");
    config.setConnectionTimeout(TIMEOUT_MS);
    config.setRequestTimeout(TIMEOUT_MS);
    // The control loops retry, from fresh state.
    config.setRequestRetryBackoffLimit(0);
    try {
      return new Release(
          new KubernetesClientBuilder().withConfig(config).withHttpClientFactory(new JdkHttpClientFactory())
              .build(),
          settings.get(KubernetesSettings.RELEASE));
    } catch (KubernetesClientException unusable) {
      throw new IllegalArgumentException("kubernetes-ca-file cannot be used: " + describe(unusable),
          unusable);
    }
  }

  private static String token(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException unreadable) {
      throw new KubernetesClientException("cannot read kubernetes-token-file", unreadable);
    }
  }

  String nameOf(String component) {
    return name + "-" + component;
  }

  Map<String, String> labelsOf(String component) {
    return Map.of("app.kubernetes.io/instance", name, "app.kubernetes.io/component", component);
  }

  /** The API server's own message if it answered, else the root cause. */
  static String describe(Throwable error) {
    if (error instanceof KubernetesClientException answered && answered.getStatus() != null) {
      return String.valueOf(answered.getStatus().getMessage());
    }
    Throwable cause = error.getCause();
    return cause == null ? error.toString() : describe(cause);
  }
}
