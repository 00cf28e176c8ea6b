package io.vigil.core.config;

import io.vigil.core.config.ConfigLoader.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The directives that Vigil accepts only so that the files of Redis and Valkey load.
 *
 * <p>Most tune their internals, or features of Redis 8.10, 8.12 and Valkey 9.2 that Vigil lacks.
 * Vigil has its own allocator and data structures. It needs no second channel for a full sync,
 * because the primary buffers the writes, up to {@code vigil-backlog-limit}. It never compresses
 * the replication stream, and always batches its writes per iteration of the event loop.
 */
final class WithoutEffect {
  private static final Pattern NAMES =
      Pattern.compile(
          String.join(
              "|",
              """
              lazyfree-lazy-.* replica-lazy-flush sanitize-dump-payload extended-redis-compatibility
              dual-channel-replication-enabled repl-rdb-channel replica-full-sync-buffer-limit
              repl-compression.* repl-throttling-enabled repl-disable-tcp-nodelay
              replica-ignore-disk-write-errors propagation-error-behavior
              cluster-config-save-behavior cluster-slot-migration-(?!log-max-len).*
              cluster-message-gossip-perc cluster-ping-interval cluster-replica-priority
              lookahead prefetch-batch-max-size max-new-.*connections-per-cycle
              io-threads-(always-active|client-types|do-reads) min-.*-avoid-copy-reply.*
              lazyexpire-nested-arbitrary-keys vset-force-single-threaded-execution
              ts-topology-events ts-libmr-protocol ts-num-threads json-legacy-rdb-depth-limit
              rdma-rx-size rdma-completion-vector debug-context enable-debug-assert
              activerehashing active-defrag-cycle-.* active-defrag-threshold-upper
              active-defrag-max-scan-fields jemalloc-bg-thread disable-thp
              array-slice-size array-sparse-.* hash-.*template-.* bitmap-default-roaring
              set-proc-title proc-title-template crash-.*-enabled use-exit-on-panic
              ignore-warnings watchdog-period dynamic-hz (rdb-save|aof-rewrite)-incremental-fsync
              lua-enable-deprecated-api forkless-.* priority-.* maxclients-reserved
              maxmemory-scripts hotkeys-.* off-cpu-tracking stream-stats tls-alt-key-file-pass
              """
                  .split("\\s+", 0)));

  private WithoutEffect() {}

  /** One warning that names each such directive among those that a configuration has set. */
  static Optional<String> warning(Map<Directive, Place> set) {
    List<String> names = new ArrayList<>();
    set.forEach(
        (directive, place) -> {
          if (NAMES.matcher(directive.name()).matches()) {
            names.add(directive.name());
          } else if (place.line().matches("(?i)rdbcompression\\W+(lz4|zstd)\\W*")) {
            names.add("the codec of rdbcompression");
          }
        });
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of("These directives have no effect in Vigil: " + String.join(", ", names));
  }
}
