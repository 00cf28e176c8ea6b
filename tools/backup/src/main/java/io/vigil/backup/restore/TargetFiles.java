package io.vigil.backup.restore;

import static io.vigil.admin.client.RedisConnection.words;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Sample;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The RDB files of a target's nodes. A node with save points overwrites its file at FLUSHALL. */
record TargetFiles(Router router, Consumer<String> notes) {
  private static final long POLL_MS = 50;

  /** Copies each source that is such a file, so that the restore can be repeated. */
  void preserve(List<Path> sources) throws IOException {
    for (Sample node : router.primaries().getFirst().members()) {
      Path own = Path.of(setting(node.address(), "dir"), setting(node.address(), "dbfilename"));
      for (Path source : sources) {
        if (Files.isRegularFile(own) && Files.isSameFile(own, source)) {
          Path copy = Files.createTempFile(own.getParent(), "restored-", ".rdb");
          try (OutputStream out = Files.newOutputStream(copy)) { // It stays private.
            Files.copy(source, out);
          }
          notes.accept(
              "%s will overwrite %s. To repeat this restore, use the copy %s."
                  .formatted(node.address(), source, copy));
        }
      }
    }
  }

  /** Saves the restored data on the nodes that would otherwise restart from the emptied file. */
  void save() throws IOException {
    for (Sample node : router.primaries().getFirst().members()) {
      try {
        save(node);
      } catch (IOException e) {
        if (node.isPrimary() && !(e instanceof Connector.Refusal)) {
          throw new IOException(
              node.address() + " has failed while it saved the data: " + e.getMessage(), e);
        }
        notes.accept(
            "Warning: %s has not saved the restored data yet: %s"
                .formatted(node.address(), e.getMessage()));
      }
    }
  }

  private void save(Sample node) throws IOException {
    Address address = node.address();
    if (node.isSelfManaged() || router.info(address, "persistence").is("aof_enabled", "1")) {
      return;
    }
    if (!value(Connector.checked(router.call(address, words("CONFIG", "GET", "save")))).isEmpty()) {
      awaitSave(address);
      Connector.checked(router.call(address, words("BGSAVE")));
      if (!awaitSave(address).is("rdb_last_bgsave_status", "ok")) {
        throw new Connector.Refusal("BGSAVE has failed; see its log");
      }
    }
  }

  private InfoFields awaitSave(Address address) throws IOException {
    InfoFields info = router.info(address, "persistence");
    while (info.is("rdb_bgsave_in_progress", "1")) {
      Pause.forMs(POLL_MS);
      info = router.info(address, "persistence");
    }
    return info;
  }

  /** Empty if the node does not tell. */
  private String setting(Address address, String name) throws IOException {
    return value(router.call(address, words("CONFIG", "GET", name)));
  }

  private static String value(Reply pair) {
    return pair.elements().isEmpty() ? "" : pair.elements().getLast().utf8();
  }
}
