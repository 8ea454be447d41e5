package io.pika.cli.startup;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.StoreSetup;
import io.pika.core.settings.Settings;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStores;
import io.pika.node.settings.NodeSettings;
import io.pika.node.storage.ObjectStoreException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** Tries the object store from this process, with the environment that the nodes will inherit. */
record ObjectStoreCheck(ClusterDir dir, StoreSetup setup) {
  /** @param consequence a sentence about the state in which a failure leaves the cluster */
  void verify(String consequence) throws LocalTrouble {
    String key = "probe-" + UUID.randomUUID();
    try (ObjectStore store = open()) {
      store.putIfAbsent(key, ByteBuffer.allocate(1));
      store.delete(key);
    } catch (ObjectStoreException | IllegalArgumentException failure) {
      throw trouble(failure, consequence);
    }
  }

  /** For a store in use. It writes nothing, because the directory may be an empty mount point. */
  void verifyReadable(String consequence) throws LocalTrouble {
    try (ObjectStore store = open()) {
      store.list("probe-" + UUID.randomUUID() + "/");
    } catch (ObjectStoreException | IllegalArgumentException failure) {
      throw trouble(failure, consequence);
    }
  }

  boolean hasObjectsUnderAny(List<String> prefixes) throws LocalTrouble {
    try (ObjectStore store = open()) {
      for (String prefix : prefixes) {
        if (!store.list(prefix.endsWith("/") ? prefix : prefix + "/").isEmpty()) {
          return true;
        }
      }
      return false;
    } catch (ObjectStoreException | IllegalArgumentException failure) {
      throw trouble(failure, "Nothing was changed.");
    }
  }

  private ObjectStore open() {
    Path settings = dir.settings(new Member.StorageNode(1));
    return ObjectStores.open(setup.location(dir), setup.s3Endpoint(),
        Settings.peek(NodeSettings.S3_REGION, settings),
        Settings.peek(NodeSettings.S3_CA_FILE, settings));
  }

  private LocalTrouble trouble(Exception failure, String consequence) {
    String inputs = setup.usesS3()
        ? "--object-store, --s3-endpoint, AWS_REGION and the AWS credentials"
        : "--object-store";
    return new LocalTrouble(String.valueOf(failure.getMessage()),
        List.of(consequence, "Check " + inputs + ", then run the command again."));
  }
}
