package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

class SharedDirectoryTest {
  @Test
  void aSecondServerWithTheSameFileNamesKeepsNoAof(@TempDir Path directory) {
    try (VigilServer first = VigilServer.builder().directory(directory).start();
        VigilServer second = VigilServer.builder().directory(directory).start();
        Jedis one = new Jedis(first.host(), first.port());
        Jedis other = new Jedis(second.host(), second.port())) {
      assertThat(one.configGet("appendonly")).containsValue("yes");
      assertThat(other.configGet("appendonly")).containsValue("no");
      one.set("key", "first");
      other.set("key", "second");
      first.kill();
      other.save();
    }
    try (VigilServer next = VigilServer.builder().directory(directory).start();
        Jedis client = new Jedis(next.host(), next.port())) {
      assertThat(client.get("key")).isEqualTo("first");
    }
  }

  @Test
  void aTemporaryFileIsRemovedOnlyAfterItsProcessHasEnded(@TempDir Path directory)
      throws Exception {
    Process writer = new ProcessBuilder("cat").start();
    Path file = directory.resolve("temp-" + writer.pid() + ".1.rdb");
    try {
      Files.createFile(file);
      VigilServer.builder().directory(directory).start().close();
      assertThat(file).exists();
    } finally {
      writer.destroyForcibly().waitFor();
    }
    VigilServer.builder().directory(directory).start().close();
    assertThat(file).doesNotExist();
  }
}
