package io.pika.tests.operations;

import static io.pika.tests.operations.DiskCluster.SHOP;
import static io.pika.tests.operations.DiskCluster.path;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;

/** Branches of the shop table. Each is first read when its time has left the source's retention window. */
final class Branches {
  private final DiskCluster disks;
  private final Queue<Branch> waiting = new ArrayDeque<>();
  private int requested;
  private int verified;

  private record Branch(String name, ModelClient.Snapshot snapshot, boolean required) {}

  Branches(DiskCluster disks) {
    this.disks = disks;
  }

  void create(ModelClient.Snapshot snapshot) {
    disks.cluster().awaitJob(request(remember(new Branch(nextName(), snapshot, true))));
  }

  /** Returns a request to send during a fault. It may fail, but a branch that it creates must be complete. */
  Runnable attempt(ModelClient.Snapshot snapshot) {
    Branch branch = remember(new Branch(nextName(), snapshot, false));
    return () -> request(branch);
  }

  private String nextName() {
    return "acme/branch" + requested++;
  }

  private Branch remember(Branch branch) {
    waiting.add(branch);
    return branch;
  }

  private AdminApi.Answer request(Branch branch) {
    return disks.cluster().api().post(path(SHOP) + "/branches?wait=0",
        Map.of("name", branch.name, "at", branch.snapshot.at().toString()));
  }

  /** Compares the branches from before this time with the model, and drops them. */
  void verifyUpTo(Instant time) throws IOException {
    while (!waiting.isEmpty() && waiting.element().snapshot.at().isBefore(time)) {
      Branch branch = waiting.remove();
      ServerlessCluster.await(branch.name + " is not being created", () -> !state(branch).equals("creating"));
      if (branch.required || state(branch).equals("ready")) {
        try (RespConnection client = disks.connect(branch.name)) {
          branch.snapshot.assertEqualTo(client);
        }
        disks.cluster().awaitJob(disks.cluster().api().delete(path(branch.name)));
        verified++;
      }
    }
  }

  private String state(Branch branch) {
    return disks.cluster().api().get(path(branch.name)).body().path("state").asString("");
  }

  @Override
  public String toString() {
    return verified + " of " + requested + " requested branches were created and equal the model";
  }
}
