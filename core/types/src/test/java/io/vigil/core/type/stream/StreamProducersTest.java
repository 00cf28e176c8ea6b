package io.vigil.core.type.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.core.type.stream.StreamProducers.Message;
import org.junit.jupiter.api.Test;

class StreamProducersTest {
  private static final long NOW_MS = 1_000_000;

  private static Message message(int producer) {
    return Message.named(Arguments.of("p" + producer, "m"), 0, 1);
  }

  @Test
  void producersThatComeOnceGiveWayToOthers() {
    StreamProducers producers =
        new Stream(
                new Keyspace(
                        new Settings(new ManualEnv()),
                        BuiltinTypes.ALL.valueTypes(),
                        new Keyspace.Options(1, 1, Long.MAX_VALUE, true))
                    .database(0)
                    .contents())
            .changeProducers();
    int more = 10;
    for (int i = 0; i < StreamProducers.MOST_PRODUCERS + more; i++) {
      producers.add(message(i), new StreamId(NOW_MS, i), NOW_MS);
    }
    assertThat(producers.producerCount()).isEqualTo(StreamProducers.MOST_PRODUCERS);
    assertThat(producers.find(message(more - 1), NOW_MS)).isNull();
    assertThat(producers.find(message(more), NOW_MS)).isEqualTo(new StreamId(NOW_MS, more));
  }
}
