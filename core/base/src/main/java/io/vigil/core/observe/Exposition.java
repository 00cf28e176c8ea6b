package io.vigil.core.observe;

import java.util.List;
import java.util.regex.Pattern;

/**
 * INFO as metrics, in the text format that Prometheus reads.
 *
 * <pre>
 *   used_memory:560                           redis_memory_used_bytes 560            {@link MetricNames}
 *   db0:keys=1,expires=0,avg_ttl=0            redis_db_keys{db="db0"} 1              ...
 *   cmdstat_get:calls=2,usec=9,...            redis_commands_total{cmd="get"} 2      ...
 *   vigil_snapshot_held_bytes:0               vigil_snapshot_held_bytes 0
 * </pre>
 *
 * <p>A field that is no number, and not named here, is left out. Format: Prometheus, "Exposition
 * formats", version 0.0.4.
 */
public final class Exposition {
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /** A field, beyond those of INFO, with the error codes of scripts that hold no data. */
  public static final String SCRIPT_CODES = "script_error_codes";

  private static final String PERCENTILES = "latency_percentiles_usec_";
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

  private static final Pattern DATABASE = Pattern.compile("db\\d+");
  private static final Pattern OWN_FIELD = Pattern.compile("vigil_\\w+");

  private final InfoFields fields;
  private final Metrics out;
  private final String scriptCodes;
  private long otherErrors;

  private Exposition(InfoFields fields, Metrics out) {
    this.fields = fields;
    this.out = out;
    scriptCodes = " " + fields.text(SCRIPT_CODES) + " ";
  }

  /** Adds the metrics in an INFO reply to {@code out}. */
  public static void add(String info, Metrics out) {
    Exposition exposition = new Exposition(InfoFields.parse(info), out);
    out.gauge("redis_up", "1 while the process responds.", 1);
    exposition.instance();
    exposition.fields.all().forEach(exposition::field);
    exposition.fields.replicas().forEach(exposition::replica);
    exposition.fields.numbered("vigil_user").forEach(exposition::user);
  }

  private void field(String name, String value) {
    if (MetricNames.GAUGES.containsKey(name)) {
      out.gauge(MetricNames.GAUGES.get(name), help(name), number(value));
    } else if (MetricNames.COUNTERS.containsKey(name)) {
      out.counter(MetricNames.COUNTERS.get(name), help(name), number(value));
    } else if (OWN_FIELD.matcher(name).matches()) {
      ownField(name, value);
    } else if (name.startsWith("cmdstat_")) {
      command(name.substring("cmdstat_".length()), fields.parts(name));
    } else if (name.startsWith(PERCENTILES)) {
      percentiles(name.substring(PERCENTILES.length()), fields.parts(name));
    } else if (name.startsWith("errorstat_")) {
      error(name.substring("errorstat_".length()), fields.parts(name).number("count"));
    } else if (DATABASE.matcher(name).matches()) {
      database(name, fields.parts(name));
    } else {
      link(name, value);
    }
  }

  /** A script's error has its first word as the code, which may be a key or a value. */
  private void error(String code, long count) {
    boolean isCode = ErrorStats.isServerCode(code) || scriptCodes.contains(" " + code + " ");
    otherErrors += isCode ? 0 : count;
    out.counter(
        "redis_errors_total",
        "Error replies by code.",
        isCode ? count : otherErrors,
        "err",
        isCode ? code : "other");
  }

  private static String help(String field) {
    return "The "
        + field
        + " field of INFO"
        + (field.startsWith("cluster_") ? " or CLUSTER INFO." : ".");
  }

  private void ownField(String name, String value) {
    switch (name) {
      case "vigil_group_id", "vigil_shard_id" -> {} // Hexadecimal, even if it has only digits.
      case "vigil_tls_cas", "vigil_tls_roots" -> {}
      case "vigil_group_name" -> {} // Text, even if it has only digits.
      case "vigil_group_clock_offset_ms" -> {} // The group exports it in seconds.
      case "vigil_group_site",
          "vigil_group_active_site",
          "vigil_group_standby_site",
          "vigil_group_switching_to" -> {
        if (!value.isEmpty()) {
          out.gauge(name, help(name), 1, "site", value);
        }
      }
      case "vigil_shard_ranges", "vigil_shard_held_ranges" -> {}
      case "vigil_shard_waiting_for" ->
          out.gauge(
              "vigil_shard_waiting",
              "1 while this primary's shard cannot work, or slots cannot move.",
              value.isEmpty() ? 0 : 1);
      case "vigil_shards_cross_slot_commands" ->
          out.gauge(
              name,
              "How many kinds of command were seen that would get CROSSSLOT.",
              value.isEmpty() ? 0 : value.split(" ", -1).length);
      case "vigil_shards_cross_slot_errors",
          "vigil_forwarded_commands",
          "vigil_near_cache_hits",
          "vigil_near_cache_misses",
          "vigil_near_cache_delayed_writes",
          "vigil_near_cache_late_proxies",
          "vigil_events_written",
          "vigil_events_dropped",
          "vigil_events_removed_unread",
          "vigil_abandoned_writes",
          "vigil_unanswered_closes" ->
          out.counter(name + "_total", help(name), number(value));
      case "vigil_shards_used_memory" -> out.gauge(name + "_bytes", help(name), number(value));
      case "vigil_shards_count" -> shards();
      case "vigil_read_lease_ms" ->
          out.gauge(
              "vigil_read_lease_seconds", "Length of the read lease.", fields.number(name) / 1e3);
      case "vigil_unavailable_ms" ->
          out.gauge(
              "vigil_unavailable_seconds",
              "How long this primary has not served, in strong mode.",
              fields.number(name) / 1e3);
      case "vigil_writes" -> {
        out.gauge(name, help(name), number(value));
        out.gauge(name + "_state", "Why writes are refused, or ok.", 1, "state", value);
      }
      case "vigil_consistency",
          "vigil_consensus_state",
          "vigil_restart_check",
          "vigil_full_sync_refused" ->
          out.gauge(name, help(name), 1, "state", value);
      default -> out.gauge(name, help(name), number(value));
    }
  }

  // ---- fields that tell several things

  private void shards() {
    List<InfoFields> shards = fields.numbered("vigil_shards_member");
    out.gauge("vigil_shards", "The shards that this node knows.", shards.size());
    for (InfoFields shard : shards) {
      String[] labels = {"shard", shard.text("nodes").split(" ", 2)[0]};
      out.gauge("vigil_shards_member_slots", "Slots by shard.", shard.number("slots"), labels);
      out.gauge(
          "vigil_shards_member_has_primary",
          "1 if this node knows the shard's primary.",
          shard.is("primary", "") ? 0 : 1,
          labels);
    }
  }

  private void instance() {
    out.gauge(
        "redis_instance_info",
        "Role, version and identity of the process.",
        1,
        labels(
            "role",
            "redis_version",
            "redis_build_id",
            "redis_mode",
            "os",
            "maxmemory_policy",
            "tcp_port",
            "run_id",
            "process_id"));
    if (fields.has("server_time_usec")) {
      long startedSeconds =
          fields.number("server_time_usec") / 1_000_000 - fields.number("uptime_in_seconds");
      out.gauge(
          "redis_start_time_seconds", "Unix time at which the process started.", startedSeconds);
    }
    out.gauge(
        "redis_config_maxmemory", "The maxmemory directive.", number(fields.text("maxmemory")));
    if (fields.has("latest_fork_usec")) {
      out.gauge(
          "redis_latest_fork_seconds",
          help("latest_fork_usec"),
          fields.number("latest_fork_usec") / 1e6);
    }
    if (fields.has("master_host")) {
      out.gauge(
          "redis_slave_info",
          "The primary of this replica.",
          1,
          "master_host",
          fields.text("master_host"),
          "master_port",
          fields.text("master_port"),
          "read_only",
          fields.text("slave_read_only"));
    }
  }

  /** Fields as labels of the same names. */
  private String[] labels(String... names) {
    String[] labels = new String[2 * names.length];
    for (int i = 0; i < names.length; i++) {
      labels[2 * i] = names[i];
      labels[2 * i + 1] = fields.text(names[i]);
    }
    return labels;
  }

  /** What a replica knows of its link to the primary. */
  private void link(String name, String value) {
    String metric =
        switch (name) {
          case "master_link_status" -> "redis_master_link_up";
          case "master_last_io_seconds_ago", "master_sync_in_progress", "slave_repl_offset" ->
              "redis_" + name;
          default -> null;
        };
    if (metric != null) {
      out.gauge(metric, help(name), number(value), labels("master_host", "master_port"));
    }
  }

  private void command(String name, InfoFields parts) {
    String[] labels = {"cmd", name};
    out.counter("redis_commands_total", "Calls by command.", parts.number("calls"), labels);
    out.counter(
        "redis_commands_duration_seconds_total",
        "Execution time by command.",
        parts.number("usec") / 1e6,
        labels);
    out.counter(
        "redis_commands_rejected_calls_total",
        "Calls refused before execution.",
        parts.number("rejected_calls"),
        labels);
    out.counter(
        "redis_commands_failed_calls_total",
        "Calls that ran and returned an error.",
        parts.number("failed_calls"),
        labels);
  }

  private void user(InfoFields parts) {
    String[] labels = {"user", parts.text("name")};
    out.counter(
        "vigil_user_commands_total", "Commands by ACL user.", parts.number("commands"), labels);
    out.counter(
        "vigil_user_cpu_seconds_total",
        "Execution time of commands by ACL user.",
        parts.number("usec") / 1e6,
        labels);
    out.counter(
        "vigil_user_net_input_bytes_total",
        "Bytes received by ACL user.",
        parts.number("net_input_bytes"),
        labels);
    out.counter(
        "vigil_user_net_output_bytes_total",
        "Bytes sent by ACL user.",
        parts.number("net_output_bytes"),
        labels);
  }

  private void percentiles(String command, InfoFields parts) {
    String metric = "redis_latency_percentiles_usec";
    String help = "Execution time by command since CONFIG RESETSTAT. Quantiles are in percent.";
    parts
        .all()
        .forEach(
            (percentile, micros) ->
                out.quantile(
                    metric,
                    help,
                    number(micros),
                    "cmd",
                    command,
                    "quantile",
                    percentile.substring(1)));
    InfoFields totals = fields.parts("cmdstat_" + command);
    out.summary(metric, help, totals.number("usec"), totals.number("calls"), "cmd", command);
  }

  private void database(String name, InfoFields parts) {
    out.gauge("redis_db_keys", "Keys by database.", parts.number("keys"), "db", name);
    out.gauge("redis_db_keys_expiring", "Keys with a TTL.", parts.number("expires"), "db", name);
    out.gauge(
        "redis_db_avg_ttl_seconds",
        "Estimated mean TTL.",
        parts.number("avg_ttl") / 1e3,
        "db",
        name);
  }

  private void replica(InfoFields parts) {
    String[] labels = {
      "slave_ip", parts.text("ip"),
      "slave_port", parts.text("port"),
      "slave_state", parts.text("state")
    };
    out.gauge(
        "redis_connected_slave_offset_bytes",
        "Offset that a replica has acknowledged.",
        parts.number("offset"),
        labels);
    out.gauge(
        "redis_connected_slave_lag_seconds",
        "Time since a replica's last acknowledgement.",
        parts.number("lag"),
        labels);
  }

  /** A value as a number, or null: what is well is 1, what is not 0. */
  private static String number(String value) {
    return switch (value) {
      case "ok", "up" -> "1";
      case "err", "fail", "down" -> "0";
      default -> NUMBER.matcher(value).matches() ? value : null;
    };
  }
}
