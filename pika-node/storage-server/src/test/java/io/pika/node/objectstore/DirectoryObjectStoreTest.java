package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.node.storage.ObjectStoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest extends ObjectStoreContract {
  @TempDir Path directory;

  @Override
  ObjectStore openEmpty() {
    return ObjectStores.open(directory.resolve("objects").toString(), "", "");
  }

  @Test
  void fileInPlaceOfTheDirectoryIsAnError() throws Exception {
    Files.createFile(directory.resolve("objects"));
    assertThatThrownBy(() -> openEmpty().putIfAbsent("a", text("x")))
        .hasMessageContaining("is not a directory");
    assertThatThrownBy(() -> openEmpty().list("a/")).isInstanceOf(ObjectStoreException.class);
  }

  @Test
  void batchOfDeletesLeavesNoEmptyDirectory() throws Exception {
    ObjectStore store = openEmpty();
    List<String> keys = List.of("t/a/1", "t/a/b/c/1", "t/1");
    for (String key : keys) {
      store.putIfAbsent(key, text("x"));
    }
    store.deleteAll(keys);
    assertThat(directory.resolve("objects/t")).doesNotExist();
  }

  @Test
  void removesOnlyOldUnfinishedUploads() throws Exception {
    Path incoming = Files.createDirectories(directory.resolve("objects/.incoming"));
    Path old = Files.setLastModifiedTime(Files.createFile(incoming.resolve("old")),
        FileTime.fromMillis(1000));
    Path running = Files.createFile(incoming.resolve("running"));
    ObjectStore store = openEmpty();
    store.putIfAbsent("a", text("x"));
    assertThat(old).doesNotExist();
    assertThat(running).exists();
    assertThat(store.list("")).containsExactly("a");
  }
}
