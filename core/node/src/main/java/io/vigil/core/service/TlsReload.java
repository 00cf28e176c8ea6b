package io.vigil.core.service;

import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import io.vigil.core.env.Env;
import io.vigil.core.env.Timers.Timer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@code tls-auto-reload-interval}: reloads the TLS files when their contents change. The first
 * check always reloads, because they may have changed since they were last read.
 */
final class TlsReload {
  private final Env env;
  private final Settings settings;
  private final TlsSetup tls;
  private Map<String, String> loaded = new TreeMap<>();
  private Timer timer;

  TlsReload(Env env, Settings settings, TlsSetup tls) {
    this.env = env;
    this.settings = settings;
    this.tls = tls;
  }

  /** Starts, restarts or stops the checks according to the configured interval. */
  void schedule() {
    if (timer != null) {
      timer.cancel();
    }
    long intervalMs = settings.tlsAutoReloadSeconds.get() * 1000;
    timer = intervalMs == 0 ? null : env.timers().schedule(intervalMs, this::check);
  }

  private void check() {
    schedule();
    if (!tls.isWanted()) {
      return;
    }
    List<String> files = new ArrayList<>();
    for (TextDirective file :
        List.of(
            settings.tlsCertFile,
            settings.tlsKeyFile,
            settings.tlsClientCertFile,
            settings.tlsClientKeyFile,
            settings.tlsCaCertFile)) {
      if (file.isSet()) {
        files.add(file.get());
      }
    }
    String directory = settings.tlsCaCertDir.orNull();
    env.offload().submit("tls-reload", () -> read(files, directory), this::reloadIfChanged);
  }

  private Map<String, String> read(List<String> files, String directory) throws IOException {
    if (directory != null) {
      env.disk().list(directory).forEach(name -> files.add(directory + "/" + name));
    }
    Map<String, String> contents = new TreeMap<>();
    for (String file : files) {
      try {
        contents.put(file, env.disk().readText(file));
      } catch (IOException e) {
        // A subdirectory is harmless, and the reload reports a file that it needs.
        contents.put(file, e.getMessage());
      }
    }
    return contents;
  }

  private void reloadIfChanged(Map<String, String> contents, Exception failure) {
    if (failure != null) {
      env.log().warning("Cannot check the TLS files for changes: " + failure.getMessage());
      return;
    }
    if (contents.equals(loaded)) {
      return;
    }
    if (tls.apply()) {
      loaded = contents;
      env.log().notice("Reloaded the TLS files.");
    } else {
      env.log().warning("The previous TLS files stay in use.");
    }
  }
}
