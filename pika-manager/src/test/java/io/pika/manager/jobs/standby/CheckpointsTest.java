package io.pika.manager.jobs.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.ObjectsProto.StandbyCheckpoint;
import io.pika.core.rpc.ObjectsProto.StandbyTable;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class CheckpointsTest {
  private static final byte[] VERSION_1 = HexFormat.of().parseHex(
      "01789ce34811609452e4124fd62f49cd4bcc2b29d64fd42f494cca492dd637d4add0176092605660d1600400c56a0951");
  private static final StandbyCheckpoint CHECKPOINT = StandbyCheckpoint.newBuilder().setTimeMs(100)
      .setFenced(true)
      .addTables(StandbyTable.newBuilder().setPrefix("c/tenants/a/tables/1-x/").setWalEnd(2)
          .setDescriptorVersion(3).setCompleteMs(4).setAwake(true))
      .build();

  @Test
  void version1StaysReadable() throws IOException {
    assertThat(Checkpoints.decode(VERSION_1)).isEqualTo(CHECKPOINT);
  }

  /** A standby of 0.3.0 accepts only version 1. */
  @Test
  void version2IsWrittenFromFeatureLevel4() throws IOException {
    byte[] before = Checkpoints.encode(CHECKPOINT, FeatureLevel.SAFEGUARDS);
    byte[] after = Checkpoints.encode(CHECKPOINT, FeatureLevel.LARGE_TABLES);

    assertThat(before[0]).isEqualTo((byte) 1);
    assertThat(after[0]).isEqualTo((byte) 2);
    assertThat(Checkpoints.decode(before)).isEqualTo(CHECKPOINT);
    assertThat(Checkpoints.decode(after)).isEqualTo(CHECKPOINT);
  }

  /** A standby would drop the tables that a shortened checkpoint lacks. */
  @Test
  void aTruncatedOrNewerCheckpointIsRefused() {
    for (int length = 0; length < VERSION_1.length; length++) {
      byte[] truncated = Arrays.copyOf(VERSION_1, length);
      assertThatThrownBy(() -> Checkpoints.decode(truncated)).isInstanceOf(IOException.class);
    }
    assertThatThrownBy(() -> Checkpoints.decode(new byte[]{3})).hasMessageContaining("upgrade the standby");
  }
}
