package io.vigil.core.info;

import io.vigil.core.base.Numbers;
import io.vigil.core.env.Clock;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.InfoText;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.LoadState;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.persist.store.SaveState;
import io.vigil.core.session.Sessions;

/** INFO persistence. */
public record PersistenceSection(
    Clock clock,
    Sessions sessions,
    Keyspace keyspace,
    LoadState loading,
    Persistence persistence,
    AppendOnlyFile aof) {
  void write(InfoText out) {
    SaveState state = persistence.state();
    boolean saving = persistence.isRunning();
    out.field("loading", loading.isLoading() ? 1 : 0);
    out.field("async_loading", loading.isAsync() ? 1 : 0);
    out.field("current_cow_peak", 0);
    out.field("current_cow_size", 0);
    out.field("current_cow_size_age", 0);
    out.field("current_fork_perc", percent(persistence.runningKeys(), saving));
    out.field("current_save_keys_processed", persistence.runningKeys());
    out.field("current_save_keys_total", saving ? keyspace.size() : 0);
    out.field("rdb_changes_since_last_save", state.changes);
    out.field("rdb_bgsave_in_progress", persistence.isSaving() ? 1 : 0);
    out.field("rdb_last_save_time", state.lastSaveSeconds);
    out.field("rdb_last_bgsave_status", state.lastBackgroundSaveOk ? "ok" : "err");
    out.field("rdb_last_bgsave_time_sec", state.lastBackgroundSaveDurationSeconds);
    long savingSeconds = persistence.isSaving() ? persistence.runningSeconds() : -1;
    out.field("rdb_current_bgsave_time_sec", savingSeconds);
    out.field("rdb_saves", state.saves);
    out.field("rdb_saves_consecutive_failures", state.consecutiveFailures);
    out.field("rdb_last_cow_size", 0);
    out.field("rdb_last_load_keys_expired", state.keysExpiredWhileLoading);
    out.field("rdb_last_load_keys_loaded", state.keysLoaded);
    appendOnly(out);
    out.field("module_fork_in_progress", 0);
    out.field("module_fork_last_cow_size", 0);
    if (aof.isEnabled()) {
      appendOnlySizes(out);
    }
    out.field("vigil_snapshot_held_bytes", keyspace.snapshotHeldBytes());
    out.field("vigil_snapshot_waiting_writers", sessions.delayedWriters().waitingCount());
    out.field("vigil_snapshot_delayed_writes", sessions.delayedWriters().total());
    if (loading.isActive()) {
      loading(out);
    }
  }

  private void appendOnly(InfoText out) {
    out.field("aof_enabled", aof.isEnabled() ? 1 : 0);
    out.field("aof_rewrite_in_progress", aof.isRewriting() ? 1 : 0);
    out.field("aof_rewrite_scheduled", aof.isScheduled() ? 1 : 0);
    out.field("aof_last_rewrite_time_sec", aof.lastRewriteSeconds());
    out.field("aof_current_rewrite_time_sec", aof.currentRewriteSeconds());
    out.field("aof_last_bgrewrite_status", aof.lastRewriteOk() ? "ok" : "err");
    out.field("aof_rewrites", aof.rewrites());
    out.field("aof_rewrites_consecutive_failures", aof.failedRewrites());
    out.field("aof_last_write_status", aof.failure() == null ? "ok" : "err");
    out.field("aof_last_cow_size", 0);
  }

  private void appendOnlySizes(InfoText out) {
    out.field("aof_current_size", aof.currentBytes());
    out.field("aof_base_size", aof.bytesAfterRewrite());
    out.field("aof_pending_rewrite", 0);
    out.field("aof_buffer_length", aof.bufferBytes());
    out.field("aof_pending_bio_fsync", aof.pendingSyncs());
    out.field("aof_delayed_fsync", aof.delayedSyncs());
  }

  private String percent(long keys, boolean saving) {
    long all = keyspace.size();
    return Numbers.fixed(saving && all > 0 ? Math.min(100.0, 100.0 * keys / all) : 0, 2);
  }

  private void loading(InfoText out) {
    long elapsed = clock.wallMs() / 1000 - loading.startedSeconds();
    long total = loading.totalBytes();
    long loaded = loading.loadedBytes();
    long left = Math.max(0, total - loaded);
    out.field("loading_start_time", loading.startedSeconds());
    out.field("loading_total_bytes", total);
    out.field("loading_rdb_used_mem", 0);
    out.field("loading_loaded_bytes", loaded);
    out.field("loading_loaded_perc", Numbers.fixed(total == 0 ? 0 : 100.0 * loaded / total, 2));
    out.field("loading_eta_seconds", elapsed == 0 || loaded == 0 ? 1 : elapsed * left / loaded);
  }
}
