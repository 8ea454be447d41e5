package io.pika.tests.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.pika.manager.ManagerMain;
import io.pika.node.NodeMain;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stands in for the kubelet: runs the arguments of each pod as a local process, and reports its status. A pod gets its own loopback address,
 * volumes become directories, ports are mapped to free ones, and a hosts file replaces DNS.
 */
final class ProcessKubelet implements AutoCloseable {
  static final String MISSING_IMAGE = "pika:missing";
  private static final Logger LOG = LoggerFactory.getLogger(ProcessKubelet.class);
  private static final Pattern PORT = Pattern.compile("(?<=port=|\\.local:)\\d+");

  private record Started(String uid, JavaProcess process) {}

  private final ControlPlane plane;
  private final Path directory;
  private final Map<String, Started> started = new ConcurrentHashMap<>();
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<Integer, Integer> ports = new ConcurrentHashMap<>();
  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();

  ProcessKubelet(ControlPlane plane, Path directory) {
    this.plane = plane;
    this.directory = directory;
  }

  /** Starts running pods. Those of StatefulSets must be named here, to get their DNS names. */
  void start(String... statefulPods) throws IOException {
    Files.write(directory.resolve("hosts"), Stream.of(statefulPods).map(pod -> "%s %s.%s.%s.svc.cluster.local"
        .formatted(address(pod), pod, pod.replaceFirst("-\\d+$", ""), ControlPlane.NAMESPACE)).toList());
    var _ = loop.scheduleWithFixedDelay(this::sync, 0, 300, TimeUnit.MILLISECONDS);
  }

  synchronized String address(String pod) {
    return addresses.computeIfAbsent(pod, _ -> "127.0.1." + (addresses.size() + 2));
  }

  int port(int containerPort) {
    return ports.computeIfAbsent(containerPort, _ -> FreePort.any());
  }

  Path claim(String name) {
    return directory.resolve("claims").resolve(name);
  }

  JavaProcess process(String pod) {
    return Objects.requireNonNull(started.get(pod), pod).process();
  }

  String logs() {
    return started.values().stream().map(each -> each.process().tail()).collect(Collectors.joining("\n"));
  }

  private void sync() {
    try {
      List<Pod> pods = plane.client().pods().list().getItems();
      Set<String> uids = pods.stream().map(pod -> pod.getMetadata().getUid()).collect(Collectors.toSet());
      started.values().stream().filter(each -> !uids.contains(each.uid()))
          .forEach(each -> each.process().close());
      for (Pod pod : pods) {
        sync(pod, pod.getMetadata().getName());
      }
    } catch (IOException | RuntimeException | LinkageError failure) {
      LOG.warn("the kubelet tries again: {}", failure.toString());
    }
  }

  private void sync(Pod pod, String name) throws IOException {
    Started known = started.get(name);
    if (container(pod).getImage().equals(MISSING_IMAGE)) {
      report(pod, "Pending",
          Map.of("waiting", Map.of("reason", "ImagePullBackOff", "message", "no such image")));
    } else if (known == null || !known.uid().equals(pod.getMetadata().getUid())) {
      started.put(name, new Started(pod.getMetadata().getUid(), launch(pod, name)));
    } else if (known.process().isAlive()) {
      report(pod, "Running", Map.of("running", Map.of()));
    } else if (pod.getSpec().getRestartPolicy().equals("Never")) {
      report(pod, "Failed", Map.of("terminated",
          Map.of("exitCode", known.process().awaitExit(Duration.ZERO), "message", known.process().tail())));
    }
  }

  private void report(Pod pod, String phase, Map<String, ?> state) {
    if (pod.getStatus().getContainerStatuses().isEmpty() || !phase.equals(pod.getStatus().getPhase())) {
      Map<String, ?> status = Map.of("phase", phase, "containerStatuses",
          List.of(Map.of("name", container(pod).getName(), "state", state)));
      plane.client().pods().resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
          JsonMapper.shared().writeValueAsString(Map.of("status", status)));
    }
  }

  private JavaProcess launch(Pod pod, String name) throws IOException {
    Map<String, Path> mounts = new HashMap<>();
    for (VolumeMount mount : container(pod).getVolumeMounts()) {
      mounts.put("=" + mount.getMountPath() + "/", mount(pod, pod.getSpec().getVolumes().stream()
          .filter(volume -> volume.getName().equals(mount.getName())).findFirst().orElseThrow()));
    }
    List<String> arguments = new ArrayList<>(container(pod).getArgs().stream().skip(2).toList());
    arguments.replaceAll(argument -> mounts.keySet().stream().filter(argument::contains).findFirst()
        .map(path -> argument.replace(path, "=" + mounts.get(path) + "/")).orElse(argument));
    arguments.replaceAll(argument -> PORT.matcher(argument.replaceFirst("bind=.*", "bind=" + address(name)))
        .replaceAll(match -> Integer.toString(port(Integer.parseInt(match.group())))));
    Map<String, String> fields = Map.of("metadata.name", name, "status.podIP", address(name), "spec.nodeName",
        "worker-1.test", "metadata.labels['topology.kubernetes.io/zone']", "");
    for (EnvVar variable : container(pod).getEnv()) {
      String value = Objects.requireNonNull(fields.get(variable.getValueFrom().getFieldRef().getFieldPath()));
      arguments.replaceAll(argument -> argument.replace("$(" + variable.getName() + ")", value));
    }
    Class<?> main = container(pod).getArgs().get(1).equals("manager") ? ManagerMain.class : NodeMain.class;
    return JavaProcess.startTuned(name, directory.resolve(name).resolve("output.log"), main.getName(),
        List.of("-Xmx256m", "-Djdk.net.hosts.file=" + directory.resolve("hosts")), arguments);
  }

  private Path mount(Pod pod, Volume volume) throws IOException {
    if (volume.getPersistentVolumeClaim() != null) {
      Path claim = claim(volume.getPersistentVolumeClaim().getClaimName());
      Files.createDirectories(claim.resolve("lost+found"));
      return claim;
    }
    Path path = Files
        .createDirectories(directory.resolve(pod.getMetadata().getUid()).resolve(volume.getName()));
    if (volume.getSecret() != null) {
      Secret secret = plane.client().secrets().withName(volume.getSecret().getSecretName()).require();
      for (Map.Entry<String, String> file : secret.getData().entrySet()) {
        Files.write(path.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
      }
    } else if (volume.getProjected() != null) {
      Files.writeString(path.resolve("token"), plane.tokenOf(pod.getSpec().getServiceAccountName()));
      Files.writeString(path.resolve("ca.crt"), Files.readString(plane.certificate()));
    }
    return path;
  }

  private static Container container(Pod pod) {
    return pod.getSpec().getContainers().getFirst();
  }

  @Override
  public void close() {
    loop.close();
    started.values().forEach(each -> each.process().close());
  }
}
