package io.pika.manager.rest.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.rpc.BackupProto.Archive;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.manager.rest.view.Views;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestorePointTest {
  private static final Backup NEW = backup("new", "here", 5000, 0);
  private static final Backup OLD = backup("old", "here", 1000, 3000);
  private static final Backup FOREIGN = backup("foreign", "there", 9000, 0);
  private static final List<Backup> ALL = List.of(FOREIGN, NEW, OLD);

  private static Backup backup(String id, String cluster, long finishedMs, long archivedMs) {
    return Backup.newBuilder().setId(id).setClusterId(cluster).setTableName("shop").setFinishedMs(finishedMs)
        .setArchive(Archive.newBuilder().setUntilMs(archivedMs)).build();
  }

  @Test
  void nameMeansTheTableOfThisClusterOrOfTheOnlyOtherOne() {
    assertThat(RestorePoint.candidates(ALL, "shop", "here")).containsExactly(NEW, OLD);
    assertThat(RestorePoint.candidates(ALL, "foreign", "here")).containsExactly(FOREIGN);
    assertThat(RestorePoint.candidates(List.of(FOREIGN), "shop", "here")).containsExactly(FOREIGN);
    assertThatThrownBy(() -> RestorePoint.candidates(ALL, "shop", "third"))
        .hasMessageContaining("several clusters");
  }

  @Test
  void timeMustLieInAWindow() {
    assertThat(RestorePoint.at(ALL, 3000)).isEqualTo(new RestorePoint(OLD, 3000));
    assertThat(RestorePoint.at(ALL, 5000)).isEqualTo(new RestorePoint(NEW, 0));
    assertThat(RestorePoint.latest(List.of(OLD))).isEqualTo(new RestorePoint(OLD, 3000));
    for (long outside : List.of(999L, 3001L, 9001L)) {
      assertThatThrownBy(() -> RestorePoint.at(ALL, outside))
          .hasMessageContaining(Views.time(1000) + " to " + Views.time(3000));
    }
  }
}
