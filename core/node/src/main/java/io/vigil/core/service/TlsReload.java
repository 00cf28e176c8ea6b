package io.vigil.core.service;

import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.Backoff;
import java.io.IOException;

/** {@code tls-auto-reload-interval}: reloads the TLS files when their contents have changed. */
final class TlsReload {
  /** A renewal writes several files, and a chain may be written one certificate at a time. */
  private static final long SETTLE_MS = 1_000;

  private final Env env;
  private final Settings settings;

  /** Refused files are tried again, because a certificate may become valid. */
  private final Backoff retries = new Backoff();

  private final ExpiryWarning expiry = new ExpiryWarning();
  private String lastDigest;
  private boolean reported;
  private boolean reading;
  private Timer timer;

  TlsReload(Env env, Settings settings) {
    this.env = env;
    this.settings = settings;
  }

  /** Starts, restarts or stops the checks according to the configured interval. */
  void schedule() {
    checkIn(settings.tlsAutoReloadSeconds.get() * 1000);
    LoadedTls loaded = env.network().tls();
    String warning =
        loaded == null
            ? null
            : expiry.next(loaded.certificates().ownExpiryMs() - env.clock().wallMs());
    if (warning != null) {
      env.log().warning(warning);
    }
  }

  private void checkIn(long delayMs) {
    Timer.cancelIfSet(timer);
    boolean wanted = settings.tlsAutoReloadSeconds.get() != 0 && env.network().tls() != null;
    timer = wanted ? env.timers().schedule(delayMs, this::check) : null;
  }

  private void check() {
    if (!reading) {
      reading = true;
      env.offload().submit("tls-reload", env.network().tls()::readDigest, this::compare);
    }
  }

  private void compare(String digest, Exception failure) {
    reading = false;
    schedule();
    LoadedTls loaded = env.network().tls();
    if (failure != null) {
      env.log().warning("Cannot check the TLS files for changes: " + failure.getMessage());
    } else if (digest.equals(loaded.digest())) {
      lastDigest = null;
    } else if (!digest.equals(lastDigest)) {
      lastDigest = digest;
      reported = false;
      retries.clear();
      checkIn(SETTLE_MS);
    } else if (retries.mayTry(env.clock().monotonicMs())) {
      reload(loaded);
    }
  }

  private void reload(LoadedTls loaded) {
    try {
      loaded.reload();
      env.log().notice("Reloaded the TLS files.");
    } catch (IOException e) {
      retries.failed(env.clock().monotonicMs());
      if (!reported) {
        env.log().warning("The previous TLS files stay in use: " + e.getMessage());
      }
      reported = true;
    }
  }
}
