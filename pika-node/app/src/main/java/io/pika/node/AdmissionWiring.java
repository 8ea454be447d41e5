package io.pika.node;

import io.pika.core.rate.WorkKind;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.node.admission.AdmissionController;
import io.pika.node.admission.AdmissionLoop;
import io.pika.node.admission.AdmissionPolicy;
import io.pika.node.admission.AdmissionReport;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.peer.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.stream.StreamSupport;

/** Connects a node's admission controller to its settings, its event loops and the manager. */
final class AdmissionWiring {
  /** Timely event loops do not show what background work costs the disk and the other processes on the machine. */
  private static final double MAX_MACHINE_SHARE = 0.25;

  private AdmissionWiring() {}

  static void follow(Settings settings, AdmissionController admission) {
    apply(settings, admission);
    for (Setting<?> setting : List.of(NodeSettings.BACKGROUND_LATENCY, NodeSettings.BACKGROUND_MIN_CPU,
        NodeSettings.REPL_COPY_LATENCY,
        NodeSettings.REPL_COPY_RATE, NodeSettings.REPL_COMPARE_RATE)) {
      settings.onChange(setting, _ -> apply(settings, admission));
    }
  }

  private static void apply(Settings settings, AdmissionController admission) {
    Duration target = settings.get(
        isSet(settings, NodeSettings.REPL_COPY_LATENCY) && !isSet(settings, NodeSettings.BACKGROUND_LATENCY)
            ? NodeSettings.REPL_COPY_LATENCY
            : NodeSettings.BACKGROUND_LATENCY);
    admission.configure(new AdmissionPolicy(target, settings.get(NodeSettings.BACKGROUND_MIN_CPU) / 100.0,
        MAX_MACHINE_SHARE * Runtime.getRuntime().availableProcessors()));
    admission.limitBytes(WorkKind.COPY, settings.get(NodeSettings.REPL_COPY_RATE));
    admission.limitBytes(WorkKind.VERIFICATION, settings.get(NodeSettings.REPL_COMPARE_RATE));
  }

  private static boolean isSet(Settings settings, Setting<?> setting) {
    return !settings.origin(setting).equals("default");
  }

  /** The caller closes the result before the store. */
  static AdmissionLoop start(Roles roles, Roles.Node node, PeerTransport transport) {
    AdmissionReport report = new AdmissionReport(node.admission());
    roles.metrics().add(report);
    node.control().reporting(report::addTo);
    node.control().onExpeditedWork(node.admission()::expedite);
    AdmissionLoop loop = new AdmissionLoop(node.admission(),
        StreamSupport.stream(transport.group().spliterator(), false).toList(),
        () -> node.server().clientBytes()
            + (roles.servesOtherNodes() ? node.peers().requests().sum() + roles.storageReads() : 0));
    loop.start();
    return loop;
  }
}
