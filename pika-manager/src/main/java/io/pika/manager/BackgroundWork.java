package io.pika.manager;

import io.pika.core.meta.MetadataStore;
import io.pika.core.settings.Settings;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.backup.BackupJobs;
import io.pika.manager.jobs.backup.BackupScheduler;
import io.pika.manager.jobs.backup.StoreMarking;
import io.pika.manager.jobs.balance.Balancer;
import io.pika.manager.jobs.branch.BranchExpiry;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.jobs.branch.DescriptorPublisher;
import io.pika.manager.jobs.branch.ExchangeTasks;
import io.pika.manager.jobs.branch.ViewExpiry;
import io.pika.manager.jobs.scaling.ScalingLoop;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.jobs.task.Task;
import io.pika.manager.jobs.task.TaskRunner;
import io.pika.manager.jobs.task.Workers;
import io.pika.manager.jobs.tenant.KeyMaintenance;
import io.pika.manager.jobs.tenant.StorageUpkeep;
import io.pika.manager.jobs.tenant.TenantMaintenance;
import io.pika.manager.jobs.usagearchive.UsageArchive;
import io.pika.manager.jobs.usagearchive.UsageArchiver;
import io.pika.manager.metadatabackup.MetadataBackup;
import io.pika.manager.monitoring.history.Recorder;
import io.pika.manager.rest.RestServer;
import io.pika.manager.state.job.JobKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Wires and starts the work that calls nodes outside the controller's loop. */
final class BackgroundWork implements AutoCloseable {
  private final List<Workers<?>> workers;
  private final MetadataBackup backup;
  private final Supplier<@Nullable Term> terms;
  private final Duration standbyInterval;

  BackgroundWork(Supplier<@Nullable Term> terms, Settings settings, NodeChannels channels,
      MetadataStore store) {
    this.terms = terms;
    standbyInterval = settings.get(ManagerSettings.STANDBY_INTERVAL);
    backup = new MetadataBackup(store, terms, channels);
    Map<JobKind, Task> tasks = new EnumMap<>(new BranchTasks(channels).byKind());
    tasks.putAll(BackupJobs.tasks());
    workers = new ArrayList<>(
        List.of(new Workers<>("tasks", terms, new TaskRunner(ExchangeTasks.around(tasks))),
            new Workers<>("branch-expiry", terms, new BranchExpiry(System::currentTimeMillis)),
            new Workers<>("view-expiry", terms, new ViewExpiry()),
            new Workers<>("storage-upkeep", terms, new StorageUpkeep(System::currentTimeMillis)),
            new Workers<>("balancer", terms, new Balancer(settings.get(ManagerSettings.BALANCE_INTERVAL))),
            new Workers<>("autoscaler", terms,
                new ScalingLoop(settings.get(ManagerSettings.AUTOSCALE_WINDOW))),
            new Workers<>("backups", terms, new BackupScheduler(System::currentTimeMillis)),
            new Workers<>("tenants", terms, new TenantMaintenance()),
            new Workers<>("store-marker", terms, new StoreMarking()),
            new Workers<>("usage", terms, new UsageArchiver(term -> UsageArchive.of(term, channels))),
            new Workers<>("metadata-backup", terms, backup),
            new Workers<>("keys", terms, new KeyMaintenance()),
            new Workers<>("descriptors", terms, new DescriptorPublisher(channels))));
    workers.forEach(Workers::start);
  }

  void reportTo(Recorder recorder, RestServer rest) {
    recorder.watch(backup::alerts);
    rest.export(backup);
    recorder.watch(rest.standbyRounds()::alerts);
    workers.add(new Workers<>("standby", terms, rest.standbyRounds().work(standbyInterval)));
    workers.getLast().start();
  }

  @Override
  public void close() {
    workers.forEach(Workers::close);
  }
}
