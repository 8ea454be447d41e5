package io.pika.manager.metadata.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.ClusterConfig;
import io.pika.core.model.RegionRole;
import io.pika.core.model.Regions;
import io.pika.core.model.Serverless;
import io.pika.core.model.WalGroup;
import io.pika.core.settings.HostPort;
import io.pika.core.topology.ServerlessCodec;
import io.pika.manager.state.cluster.ClusterRecord;
import io.pika.manager.state.cluster.Rollout;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The texts are fixtures of feature levels 2 and 3. */
class DeploymentRecordsTest {
  private static Bytes json(String text) {
    return Bytes.of(text.replace('\'', '"'));
  }

  @Test
  void rolloutStaysReadable() {
    ClusterRecord cluster = Records
        .cluster(json("{'id':'c','at':1,'default':true,'revisions':[{'name':'v2','image':'pika:2'}],"
            + "'rules':[{'revision':'v2','percent':5,'region':'eu','prefix':'a'}]}"));
    assertThat(cluster.rollout()).isEqualTo(new Rollout(List.of(new Rollout.Revision("v2", "pika:2")),
        List.of(new Rollout.Rule("v2", 5, "eu", "a"))));
    assertThat(Records.cluster(Records.write(cluster))).isEqualTo(cluster);
  }

  @Test
  void objectStoreIdStaysReadable() {
    ClusterConfig config = Records.config(json("{'level':3,'objectStore':'f00d'}"));
    assertThat(config).isEqualTo(new ClusterConfig(3, List.of()).withObjectStore("f00d"));
    assertThat(Records.config(Records.write(config))).isEqualTo(config);
    assertThat(ServerlessCodec.decode(ServerlessCodec.encode(config))).isEqualTo(config);
  }

  @Test
  void walRecoveryStaysReadable() {
    ClusterConfig config = Records.config(json("{'level':3,'wal':[{'id':1,'founders':[1,2,3],'members':[1],"
        + "'recovery':2,'survivor':1,'firstNewTable':9}]}"));
    assertThat(config.walGroups())
        .containsExactly(new WalGroup(1, List.of(1, 2, 3), List.of(1), new WalGroup.Recovery(2, 1, 9)));
    assertThat(Records.config(Records.write(config))).isEqualTo(config);
    assertThat(ServerlessCodec.decode(ServerlessCodec.encode(config))).isEqualTo(config);
  }

  @Test
  void startOfTheHistoryStaysReadable() {
    Bytes stored = json(
        "{'id':1,'n':'shop','s':1,'st':'READY','b':false,'p':'','at':1,'v':11,'sl':{'wal':1,'storage':1,"
            + "'generation':1,'prefix':'p/','suspendAfter':0,'phase':'SUSPENDED','error':'','keys':0,'waits':'',"
            + "'historyFrom':20},'r':[[0,0,3,0]],'a':{}}");
    Serverless table = Records.table(stored).asServerless();
    assertThat(table.historyFromMs()).isEqualTo(20);
    assertThat(Records.write(Records.table(stored))).isEqualTo(stored);
    assertThat(ServerlessCodec.decode(ServerlessCodec.encode(table))).isEqualTo(table);
  }

  @Test
  void theRegionRoleStaysReadable() {
    ClusterConfig config = Records.config(json("{'level':3,'role':'standby','source':'c1','roleSince':7}"));
    assertThat(config.role()).isEqualTo(new RegionRole(RegionRole.Kind.STANDBY, "c1", 7));
    assertThat(Records.config(Records.write(config))).isEqualTo(config);
    assertThat(ServerlessCodec.decode(ServerlessCodec.encode(config))).isEqualTo(config);
  }

  @Test
  void regionsStayReadable() {
    ClusterConfig config = Records.config(json(
        "{'level':2,'region':'eu','regions':{'us':{'tls':true,'gateways':['[::1]:6380']}},'homes':{'us-*':'us'}}"));
    assertThat(config.regions()).isEqualTo(new Regions("eu",
        Map.of("us", new Regions.Remote(List.of(new HostPort("::1", 6380)), true)), Map.of("us-*", "us")));
    assertThat(Records.config(Records.write(config))).isEqualTo(config);
    assertThat(ServerlessCodec.decode(ServerlessCodec.encode(config))).isEqualTo(config);
  }
}
