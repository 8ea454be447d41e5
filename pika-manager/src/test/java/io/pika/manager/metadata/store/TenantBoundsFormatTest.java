package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.ComputeSize;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.access.TenantRecord;
import org.junit.jupiter.api.Test;

class TenantBoundsFormatTest {
  private static final String LEVEL_3 = """
      {"id":3,"n":"acme","p":"","at":1,"seq":[1,16,1,0],"deleting":false,"cursor":0,"bounds":[2500,8,2,1]}""";

  @Test
  void boundsAreReadAndWrittenAsAtLevel3AndOmittedWithout() {
    TenantRecord tenant = TenantRecords.tenant(Bytes.of(LEVEL_3));
    assertThat(tenant.bounds()).isEqualTo(new TenantBounds(2500, new ComputeSize(8, 2, 1)));
    assertThat(TenantRecords.write(tenant).utf8()).isEqualTo(LEVEL_3);
    assertThat(TenantRecords.write(tenant.with(TenantBounds.NONE)).utf8()).doesNotContain("bounds");
  }
}
