package io.vigil.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ContainerTest {
  @Test
  void sectionsReadBackHoweverWellTheyCompress() throws IOException {
    for (int randomBytes : new int[] {0, 500_000, 1_000_000}) {
      byte[] data = new byte[1_000_000];
      new Random(1).nextBytes(data);
      Arrays.fill(data, randomBytes, data.length, (byte) 'x');
      byte[] object =
          Container.object("a", new byte[0], List.of(Container.section(data, data.length)));
      assertThat(object.length).isLessThan(randomBytes + 10_000);
      try (Container read = Container.open("a", new ByteArrayInputStream(object))) {
        assertThat(read.next()).isEqualTo(data);
      }
    }
  }
}
