package io.vigil.backup.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Connector;
import io.vigil.admin.discovery.Primary;
import io.vigil.admin.discovery.Sample;
import io.vigil.backup.archive.Source;
import io.vigil.core.observe.InfoFields;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourcesTest {
  @Test
  void shardsGoByTheNameAndAddressesOfTheFirstGroup() throws IOException {
    Primary first = shard("orders", "m", 1);
    Primary second = shard("orders-2", "b", 0);
    Sources sources = new Sources(new Connector(List.of(second.address()), () -> null));
    assertThat(sources.of(List.of(first, second)))
        .hasToString("the group orders at m:1, m:2, m:3 and 3 more");
    assertThat(sources.of(List.of(second))).hasToString("b:1, b:2, b:3");
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # the one name that release 0.5.0 recorded, an address, same deployment
          orders-2, m:1, true
          orders,   m:1, true
          carts,    m:1, false
          orders-2, z:1, false
          """)
  void shardsThatLostAllDataContinueAnArchiveNamedAfterAnyOfThem(
      String name, String address, boolean same) throws IOException {
    Source archived = new Source(name, List.of(address), List.of("old"), Map.of("old", "run"));
    Primary first = shard("orders", "m", 1);
    Source now =
        new Sources(new Connector(List.of(first.address()), () -> null))
            .of(List.of(first, shard("orders-2", "b", 0)));
    assertThat(archived.isSameDeployment(now)).isEqualTo(same);
    assertThat(now.isSameDeployment(archived)).isEqualTo(same);
  }

  private static Primary shard(String name, String host, int isFirst) {
    InfoFields info =
        InfoFields.parse(
            "vigil_group_name:" + name + "\r\nvigil_shard_is_first:" + isFirst + "\r\n");
    List<Sample> nodes =
        Stream.of(1, 2, 3)
            .map(port -> new Sample(new Address.Tcp(host, port), 0, info, "", null))
            .toList();
    Sample primary = nodes.getFirst();
    return new Primary(primary.address(), primary, nodes, -1, new BitSet(), new BitSet(), true);
  }
}
