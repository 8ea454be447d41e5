package io.pika.manager.monitoring.webhook;

import io.pika.manager.state.cluster.Webhook;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The bodies of deliveries. */
final class Payloads {
  private Payloads() {}

  static String of(Webhook webhook, List<Notice> notices, String managerUrl) {
    return JsonMapper.shared().writeValueAsString(switch (webhook.format()) {
      case ALERTMANAGER -> alertmanager(webhook, notices, managerUrl);
      case SLACK -> JsonMapper.shared().createObjectNode()
          .put("text", notices.stream().map(Payloads::slackLine).collect(Collectors.joining("\n")))
          .put("mrkdwn", false);
    });
  }

  /** Version 4 of what Alertmanager sends to its own webhook receivers. */
  private static ObjectNode alertmanager(Webhook webhook, List<Notice> notices, String managerUrl) {
    ObjectNode json = JsonMapper.shared().createObjectNode().put("version", "4").put("groupKey", "{}:{}")
        .put("truncatedAlerts", 0)
        .put("status", status(notices.stream().anyMatch(Notice::isFiring))).put("receiver", webhook.name())
        .put("externalURL", managerUrl);
    json.putObject("groupLabels");
    json.putObject("commonAnnotations");
    ObjectNode common = json.putObject("commonLabels");
    notices.getFirst().labels().forEach((name, value) -> {
      if (notices.stream().allMatch(each -> value.equals(each.labels().get(name)))) {
        common.put(name, value);
      }
    });
    for (Notice notice : notices) {
      ObjectNode alert = json.withArrayProperty("alerts").addObject().put("status", status(notice.isFiring()))
          .put("startsAt", notice.startsAt()).put("endsAt", notice.endsAt()).put("generatorURL", managerUrl)
          .put("fingerprint", HexFormat.of().toHexDigits(
              UUID.nameUUIDFromBytes(notice.labels().toString().getBytes(StandardCharsets.UTF_8))
                  .getLeastSignificantBits()));
      notice.labels().forEach(alert.putObject("labels")::put);
      alert.putObject("annotations").put("summary", notice.summary()).put("description",
          notice.description());
    }
    return json;
  }

  private static String status(boolean firing) {
    return firing ? "firing" : "resolved";
  }

  /** Escaped, so that a name in an alert cannot become a link or a mention. */
  private static String slackLine(Notice notice) {
    String line = notice.isFiring()
        ? "[" + notice.labels().getOrDefault("severity", "").toUpperCase(Locale.ROOT) + "] "
            + notice.summary()
            + (notice.description().isEmpty() ? "" : " (" + notice.description() + ")")
        : "[RESOLVED] " + notice.summary();
    return line.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
