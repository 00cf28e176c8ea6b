package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Nodes without a directory read real configuration files, and never write them. */
class ConfigFilesTest {
  @TempDir Path folder;

  private static Jedis client(VigilServer server) {
    return new Jedis(URI.create(server.uriWithPassword()), 60_000);
  }

  @Test
  void anAclFileIsReadAndSavedOnlyInMemory() throws Exception {
    Path file = Files.writeString(folder.resolve("users.acl"), "user app on nopass\n");
    String relative = Path.of("").toAbsolutePath().relativize(file).toString();
    try (VigilServer server = VigilServer.builder().set("aclfile", relative).start()) {
      try (Jedis client = client(server)) {
        assertThat(client.aclUsers()).contains("app");
        Files.writeString(file, "user edited on nopass\n");
        client.aclLoad();
        client.aclSetUser("saved");
        client.aclSave();
      }
      server.restart();
      try (Jedis client = client(server)) {
        assertThat(client.aclUsers()).containsOnly("default", "edited", "saved");
      }
    }
    assertThat(file).hasContent("user edited on nopass");
  }

  @Test
  void aProductionFileConfiguresAGroupWithoutMovingIt() throws Exception {
    Path users = Files.writeString(folder.resolve("users.acl"), "user app on nopass\n");
    Files.writeString(
        folder.resolve("a.part"), "maxmemory-policy allkeys-lru\naclfile '" + users + "'");
    Path file =
        Files.writeString(
            folder.resolve("vigil.conf"),
            "port 1\ndir /no/such/dir\nvigil-group 127.0.0.1:1\ninclude '" + folder + "/*.part'");
    try (Logged logged = new Logged();
        VigilGroup group =
            VigilGroup.builder().selfManaged().set("include", file.toString()).start();
        Jedis client = client(group.primary())) {
      assertThat(client.configGet("maxmemory-policy")).containsValue("allkeys-lru");
      assertThat(client.aclUsers()).contains("app");
      assertThat(client.configRewrite()).isEqualTo("OK");
      assertThat(logged.text()).contains("[port, dir, vigil-group] in " + file + " has no effect");
    }
  }

  @Test
  void withADirectoryTheUriFollowsAnIncludedFile() throws Exception {
    int port = Ports.startAtFree(1, List::getFirst);
    Path file = Files.writeString(folder.resolve("vigil.conf"), "requirepass secret\nport " + port);
    try (VigilServer server =
            VigilServer.builder().directory(folder).set("include", file.toString()).start();
        Jedis client = client(server)) {
      assertThat(server.uri()).isEqualTo("redis://127.0.0.1:" + port);
      client.configSet("requirepass", "a b");
      assertThat(server.uriWithPassword()).isEqualTo("redis://default:a%20b@127.0.0.1:" + port);
    }
  }
}
