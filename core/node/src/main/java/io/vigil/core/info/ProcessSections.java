package io.vigil.core.info;

import io.vigil.core.base.Version;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.observe.InfoText;
import io.vigil.core.observe.Observations;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.session.SessionCounters;
import java.util.ArrayList;
import java.util.List;

/** What servers and Sentinels alike say in INFO of their process. */
public final class ProcessSections {
  private static final int LRU_CLOCK_MASK = (1 << 24) - 1;

  private final Services services;
  private final Observations observed;
  private final Settings settings;
  private final Env env;
  private final long startedSeconds;

  public ProcessSections(Services services, Observations observed) {
    this.services = services;
    this.observed = observed;
    this.settings = observed.settings;
    this.env = services.env();
    this.startedSeconds = env.clock().wallMs() / 1000;
  }

  public void server(InfoText out) {
    long nowMicros = env.clock().wallMicros();
    long uptime = nowMicros / 1_000_000 - startedSeconds;
    out.field("redis_version", settings.redisVersion().text());
    out.field("redis_git_sha1", "00000000");
    out.field("redis_git_dirty", 0);
    out.field("redis_build_id", "0");
    out.field("redis_mode", services.role().mode());
    out.field("os", env.host().operatingSystem());
    out.field("arch_bits", 64);
    out.field("monotonic_clock", "POSIX clock_gettime");
    out.field("multiplexing_api", "epoll");
    out.field("process_id", env.host().processId());
    boolean supervised = !settings.supervised.is("no");
    out.field("process_supervised", supervised ? settings.supervised.get() : "no");
    out.field("run_id", services.runId());
    out.field("tcp_port", settings.clientPort());
    out.field("server_time_usec", nowMicros);
    out.field("uptime_in_seconds", uptime);
    out.field("uptime_in_days", uptime / 86_400);
    out.field("hz", settings.hz.get());
    out.field("configured_hz", settings.hz.get());
    out.field("lru_clock", nowMicros / 1_000_000 & LRU_CLOCK_MASK);
    out.field("executable", observed.executable);
    out.field("config_file", observed.rewriter() == null ? "" : observed.rewriter().path());
    out.field("io_threads_active", settings.ioThreads.get() > 1 ? 1 : 0);
    if (settings.availabilityZone.isSet()) {
      out.field("availability_zone", settings.availabilityZone.get());
    }
    listeners(out);
    out.field("server_mode", services.role().mode());
    out.field("vigil_version", Version.VIGIL);
    out.field("vigil_log_dropped_lines", env.log().droppedLines());
    observed.lostFiles.write(out);
  }

  /** Where clients can connect, in the words of the configuration. */
  private void listeners(InfoText out) {
    StringBuilder addresses = new StringBuilder();
    settings.bindAddresses.get().forEach(each -> addresses.append(",bind=").append(each));
    List<String> all = new ArrayList<>();
    if (settings.port.get() != 0) {
      all.add("tcp" + addresses + ",port=" + settings.port.get());
    }
    if (settings.unixSocket.isSet()) {
      all.add("unix,bind=" + settings.unixSocket.get());
    }
    if (settings.tlsPort.get() != 0) {
      all.add("tls" + addresses + ",port=" + settings.tlsPort.get());
    }
    for (int i = 0; i < all.size(); i++) {
      out.field("listener" + i, "name=" + all.get(i));
    }
  }

  public void cpu(InfoText out) {
    long[] micros = env.host().processorMicros();
    out.field("used_cpu_sys", seconds(micros[1]));
    out.field("used_cpu_user", seconds(micros[0]));
    out.field("used_cpu_sys_children", seconds(0));
    out.field("used_cpu_user_children", seconds(0));
    out.field("used_cpu_sys_main_thread", seconds(micros[1]));
    out.field("used_cpu_user_main_thread", seconds(micros[0]));
  }

  private static String seconds(long micros) {
    String digits = Long.toString(1_000_000 + micros % 1_000_000);
    return micros / 1_000_000 + "." + digits.substring(1);
  }

  /** INFO stats of a Sentinel. */
  public void sentinelStats(InfoText out) {
    SessionCounters clients = services.sessions().counters();
    out.field("total_connections_received", clients.connectionsReceived);
    out.field("total_net_input_bytes", clients.inputBytes);
    out.field("total_net_output_bytes", services.sessions().outputBytes(false));
    out.field("rejected_connections", clients.connectionsRejected);
    out.field("pubsub_channels", services.pubSub().names(PubSub.Kind.CHANNEL));
    out.field("pubsub_patterns", services.pubSub().names(PubSub.Kind.PATTERN));
    out.field("total_reads_processed", clients.reads);
    out.field("total_writes_processed", clients.writes);
    out.field("client_query_buffer_limit_disconnections", clients.queryLimitDisconnections);
    out.field("client_output_buffer_limit_disconnections", clients.outputLimitDisconnections);
    StatsSection.denied(out, services.access().log());
  }
}
