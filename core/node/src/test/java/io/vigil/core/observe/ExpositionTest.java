package io.vigil.core.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.CommandTester;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ExpositionTest {
  /** Fields of a Sentinel alone. */
  private static final String OF_SENTINELS = "sentinel_";

  private static String exposed(String... lines) {
    Metrics metrics = new Metrics();
    Exposition.add(String.join("\r\n", lines) + "\r\n", metrics);
    return metrics.text();
  }

  @Test
  void labelsKeepUnusualCharacters() {
    assertThat(
            exposed(
                "slave0:ip=a,port=1,b=\u00c3\u00a9,port=7,state=online,offset=9,lag=1",
                "cmdstat_A:\u00ff:calls=4"))
        .contains("{slave_ip=\"a,port=1,b=é\",slave_port=\"7\",slave_state=\"online\"} 9\n")
        .contains("redis_commands_total{cmd=\"A:\\\\xff\"} 4\n");
  }

  @Test
  void wordsThatAreNoErrorCodesAreOnlyCounted() {
    assertThat(exposed("errorstat_CART:count=4", "errorstat_ERR:count=1", "errorstat_x@y:count=2"))
        .contains("{err=\"other\"} 6\n", "{err=\"ERR\"} 1\n")
        .doesNotContain("CART", "x@y");
  }

  @Test
  void percentilesFormASummary() {
    assertThat(exposed("cmdstat_get:calls=2,usec=9", "latency_percentiles_usec_get:p99.9=5.023"))
        .contains(
            """
            # TYPE redis_latency_percentiles_usec summary
            redis_latency_percentiles_usec{cmd="get",quantile="99.9"} 5.023
            redis_latency_percentiles_usec_sum{cmd="get"} 9
            redis_latency_percentiles_usec_count{cmd="get"} 2
            """);
  }

  @Test
  void fieldsGoByTheNamesThatDashboardsKnow() {
    assertThat(
            exposed("# Memory", "used_memory:560", "used_memory_human:560B", "vigil_version:0.1.0"))
        .contains("# TYPE redis_memory_used_bytes gauge\nredis_memory_used_bytes 560\n")
        .doesNotContain("560B")
        .doesNotContain("vigil_version");
    assertThat(
            exposed("keyspace_hits:7", "vigil_snapshot_held_bytes:9", "aof_last_write_status:err"))
        .contains("# TYPE redis_keyspace_hits_total counter\nredis_keyspace_hits_total 7\n")
        .contains("\nvigil_snapshot_held_bytes 9\n")
        .contains("\nredis_aof_last_write_status 0\n");
  }

  @Test
  void whatIsToldOfSeveralHasLabels() {
    assertThat(
            exposed(
                "slave0:ip=10.0.0.2,port=6379,state=online,offset=99,lag=1",
                "slave1:ip=10.0.0.3,port=6379,state=online,offset=98,lag=0",
                "cmdstat_config|get:calls=2,usec=1500000,usec_per_call=7.00,rejected_calls=0,"
                    + "failed_calls=1",
                "errorstat_ERR:count=4",
                "db3:keys=5,expires=2,avg_ttl=1500"))
        .contains(
            """
            # TYPE redis_connected_slave_offset_bytes gauge
            redis_connected_slave_offset_bytes{slave_ip="10.0.0.2",slave_port="6379",slave_state="online"} 99
            redis_connected_slave_offset_bytes{slave_ip="10.0.0.3",slave_port="6379",slave_state="online"} 98
            """)
        .contains("\nredis_commands_duration_seconds_total{cmd=\"config|get\"} 1.5\n")
        .contains("\nredis_commands_failed_calls_total{cmd=\"config|get\"} 1\n")
        .contains("\nredis_errors_total{err=\"ERR\"} 4\n")
        .contains("\nredis_db_keys_expiring{db=\"db3\"} 2\n")
        .contains("\nredis_db_avg_ttl_seconds{db=\"db3\"} 1.5\n");
  }

  @Test
  void aReplicaTellsOfItsLink() {
    assertThat(
            exposed(
                "role:slave",
                "master_host:a\"b",
                "master_port:1",
                "master_link_status:down",
                "slave_read_only:1"))
        .contains("\nredis_master_link_up{master_host=\"a\\\"b\",master_port=\"1\"} 0\n")
        .contains(
            "\nredis_slave_info{master_host=\"a\\\"b\",master_port=\"1\",read_only=\"1\"} 1\n");
  }

  /** A name for a field that there is not would be a metric that never comes. */
  @Test
  void everyNamedFieldIsThere() {
    CommandTester server = new CommandTester("appendonly yes\n");
    CommandTester member = new CommandTester("cluster-enabled yes\n");
    String info =
        server.text("INFO", "default", "tls")
            + member.text("INFO")
            + member.node().cluster().info();
    info += new CommandTester("replicaof 127.0.0.1 1\n").text("INFO");
    Set<String> there = new TreeSet<>();
    info.lines().filter(line -> line.contains(":")).forEach(line -> there.add(line.split(":")[0]));
    List<String> named = new ArrayList<>(MetricNames.GAUGES.keySet());
    named.addAll(MetricNames.COUNTERS.keySet());
    named.removeIf(field -> field.startsWith(OF_SENTINELS));
    assertThat(there).containsAll(named);
  }
}
