package io.pika.cli.startup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.StoreSetup;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.rpc.ObjectsProto.MetadataBackupHeader;
import io.pika.core.settings.Settings;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStores;
import io.pika.node.settings.NodeSettings;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.server.StoreProbe;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Tries the object store from this process, with the environment that the servers will inherit.
 *
 * @param caFile empty for Java's trust store
 */
public record ObjectStoreCheck(ClusterDir dir, StoreSetup setup, String region, Path caFile,
    boolean singleWriter) {
  public static final String UNCHANGED = "Nothing was changed.";
  private static final Pattern CLUSTER_DIRECTORY = Pattern
      .compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/");
  private static final int MAX_HEADER_BYTES = 4096;

  private interface Request<T> {
    T send(ObjectStore store) throws ObjectStoreException;
  }

  /** With the settings of the process that will use the store. Its working directory is the cluster's. */
  public static ObjectStoreCheck of(ClusterDir dir, ClusterDir.Description cluster) {
    Path settings = dir.settings(cluster.isStandalone() ? new Member.Standalone() : new Member.Node(1));
    Path caFile = Settings.peek(NodeSettings.S3_CA_FILE, settings);
    return new ObjectStoreCheck(dir, cluster.store(), Settings.peek(NodeSettings.S3_REGION, settings),
        caFile.toString().isEmpty() ? caFile : dir.root().resolve(caFile),
        cluster.isStandalone() && Settings.peek(NodeSettings.S3_SINGLE_WRITER, settings));
  }

  /** The check of a storage server, for a store that is about to get serverless tables. */
  public void verifyForTables() throws LocalTrouble {
    send(UNCHANGED, store -> {
      StoreProbe.checkOnce(store, !singleWriter);
      return store.location();
    });
  }

  void verifyForBackups() throws LocalTrouble {
    String key = "probe-" + UUID.randomUUID();
    send(UNCHANGED, store -> {
      store.putIfAbsent(key, ByteBuffer.allocate(1));
      store.delete(key);
      return key;
    });
  }

  /**
   * For a store in use. It writes nothing, because the directory may be an empty mount point.
   *
   * @param consequence a sentence about the state in which a failure leaves the cluster
   */
  void verifyReadable(String consequence) throws LocalTrouble {
    send(consequence, store -> store.list("probe-" + UUID.randomUUID() + "/"));
  }

  boolean hasObjectsUnderAny(List<String> prefixes) throws LocalTrouble {
    return send(UNCHANGED, store -> {
      for (String prefix : prefixes) {
        if (!store.list(prefix.endsWith("/") ? prefix : prefix + "/", "", 1).isEmpty()) {
          return true;
        }
      }
      return false;
    });
  }

  /** The ids of the clusters and standalone servers that have left tables or metadata in the store. */
  public List<String> clusters(String consequence) throws LocalTrouble {
    return send(consequence, ObjectStoreCheck::clusters);
  }

  private static List<String> clusters(ObjectStore store) throws ObjectStoreException {
    List<String> ids = new ArrayList<>();
    for (String directory : store.listDirectories("")) {
      if (CLUSTER_DIRECTORY.matcher(directory).matches() && store.listDirectories(directory).stream()
          .anyMatch(List.of(directory + "tenants/", directory + "manager/")::contains)) {
        ids.add(directory.substring(0, directory.length() - 1));
      }
    }
    return ids;
  }

  /** For each of the {@link #clusters}, why these keys cannot decrypt its metadata backup; empty if they can, or if it has none. */
  public SortedMap<String, String> keyErrors(MasterKeys masters) throws LocalTrouble {
    return send(UNCHANGED, store -> {
      SortedMap<String, String> errors = new TreeMap<>();
      for (String id : clusters(store)) {
        List<String> series = store.listDirectories(id + "/manager/metadata/");
        errors.put(id, series.isEmpty() ? "" : keyError(store, series.getLast() + "header", masters));
      }
      return errors;
    });
  }

  private static String keyError(ObjectStore store, String header, MasterKeys masters)
      throws ObjectStoreException {
    try {
      masters
          .checkCovers(MetadataBackupHeader.parseFrom(store.get(header, 0, MAX_HEADER_BYTES)).getKeyring());
      return "";
    } catch (KeyException wrong) {
      return String.valueOf(wrong.getMessage());
    } catch (InvalidProtocolBufferException damaged) {
      // The tables may still be readable. The recovery reports the damage when it reaches the metadata.
      return "";
    }
  }

  private <T> T send(String consequence, Request<T> request) throws LocalTrouble {
    try (ObjectStore store = ObjectStores.open(setup.location(dir), setup.s3Endpoint(), region, caFile)) {
      return request.send(store);
    } catch (ObjectStoreException | IllegalArgumentException failure) {
      String inputs = setup.usesS3()
          ? "--object-store, --s3-endpoint, the region and the AWS credentials"
          : "--object-store";
      throw new LocalTrouble(String.valueOf(failure.getMessage()),
          List.of(consequence, "Check " + inputs + ", then run the command again."));
    }
  }
}
