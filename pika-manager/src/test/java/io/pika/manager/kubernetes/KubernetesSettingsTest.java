package io.pika.manager.kubernetes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.settings.Settings;
import io.pika.manager.ManagerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KubernetesSettingsTest {
  @Test
  void incompleteSettingsAreExplained(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "text");
    List<String> given = new ArrayList<>(List.of("min-gateways=9"));
    for (String next : List.of("kubernetes-url=https://127.0.0.1:1", "kubernetes-token-file=" + file,
        "kubernetes-ca-file=" + file, "max-gateways=0")) {
      Settings settings = Settings.load(ManagerSettings.SPEC, null, given);
      assertThatThrownBy(() -> KubernetesSettings.check(settings, "secret"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(next.substring(0, next.indexOf('=')));
      given.add(next);
    }
    KubernetesSettings.check(Settings.load(ManagerSettings.SPEC, null, given), "secret");
  }
}
