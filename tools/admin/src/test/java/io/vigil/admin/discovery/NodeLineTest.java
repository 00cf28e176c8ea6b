package io.vigil.admin.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.NodeLine.OpenSlot;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeLineTest {
  private static final String REPLY =
      """
      a :7000@17000 myself,master - 0 0 18446744073709551615 connected 0-2 7 [7->-b] [9-<-c]
      b fd00::1:7001@17001,name,shard-id=x slave,fail? a 0 12 1 disconnected
      c :0@0 handshake - 0 0 0 disconnected
      """;

  @Test
  void readsEveryField() throws IOException {
    Address speaker = new Address.Tcp("me", 1);
    List<NodeLine> lines = NodeLine.members(REPLY, speaker);
    assertThat(lines)
        .extracting(NodeLine::address)
        .containsExactly(speaker, new Address.Tcp("fd00::1", 7001));
    assertThat(lines).extracting(NodeLine::primary).containsExactly(null, "a");
    assertThat(lines).extracting(NodeLine::isDown).containsExactly(false, true);
    assertThat(lines.getFirst().slots()).hasToString("{0, 1, 2, 7}");
    assertThat(lines.getFirst().open())
        .containsExactly(new OpenSlot(7, true, "b"), new OpenSlot(9, false, "c"));
    assertThat(lines.getLast().pongMs()).isEqualTo(12);
    assertThat(NodeLine.parse(REPLY)).hasSize(3);
  }
}
