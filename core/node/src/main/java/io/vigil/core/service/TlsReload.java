package io.vigil.core.service;

import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import io.vigil.core.env.Env;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.link.Backoff;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** {@code tls-auto-reload-interval}: reloads the TLS files when their contents have changed. */
final class TlsReload {
  /** A renewal writes several files, and a chain may be written one certificate at a time. */
  private static final long SETTLE_MS = 1_000;

  private final Env env;
  private final Settings settings;
  private final Served served;

  /** Refused files are tried again, because a certificate may become valid. */
  private final Backoff retries = new Backoff();

  private final ExpiryWarning expiry = new ExpiryWarning();
  private String lastDigest;
  private boolean reading;
  private Timer timer;

  TlsReload(Env env, Settings settings, Served served) {
    this.served = served;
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
      loaded.refusal(null);
    } else if (!digest.equals(lastDigest)) {
      lastDigest = digest;
      loaded.refusal(null);
      retries.clear();
      checkIn(SETTLE_MS);
    } else if (retries.mayTry(env.clock().monotonicMs())) {
      reload(loaded);
    }
  }

  private void reload(LoadedTls loaded) {
    LoadedTls next;
    try {
      next = loaded.renewed(use());
    } catch (IOException e) {
      failed(loaded, e);
      return;
    }
    if (!(served instanceof ServedNode server)
        || !settings.tlsReplication.get()
        || next.trust().equals(loaded.trust())) {
      install(loaded, next);
      return;
    }
    reading = true;
    server
        .node()
        .mode()
        .askPeers(loaded.trust(), next.trust(), objection -> surveyed(loaded, next, objection));
  }

  private void surveyed(LoadedTls loaded, LoadedTls next, String objection) {
    reading = false;
    schedule();
    if (!loaded.equals(env.network().tls())) {
      return; // CONFIG SET has loaded the files meanwhile.
    }
    if (objection == null) {
      install(loaded, next);
    } else {
      refuse(loaded, new LoadedTls.Refusal(objection, next.trust()));
      checkIn(SETTLE_MS); // Once another node has switched, this one must follow soon.
    }
  }

  private LoadedTls.Use use() {
    List<String> hosts = new ArrayList<>(settings.bindAddresses.get());
    Stream.of(
            settings.replicaAnnounceIp,
            settings.clusterAnnounceIp,
            settings.clusterAnnounceHostname)
        .filter(TextDirective::isSet)
        .forEach(each -> hosts.add(each.get()));
    if (served instanceof ServedNode server) {
      server.node().mode().listedHost().ifPresent(hosts::add);
    }
    // Only a server can tell from its own settings what its peers ask for.
    boolean asked = !(served instanceof ServedNode) || !settings.tlsAuthClients.is("no");
    return new LoadedTls.Use(
        !(served instanceof ServedProxy)
            || settings.tlsPort.getInt() != 0
            || settings.vigilHttpTls.get(),
        settings.tlsCluster.get() || (settings.tlsReplication.get() && asked),
        hosts,
        settings.tlsAuthClientsUser.is("off") ? null : settings.tlsAuthClientsUser.get());
  }

  private void install(LoadedTls loaded, LoadedTls next) {
    try {
      next.install();
      env.log().notice("Reloaded the TLS files.");
    } catch (IOException e) {
      failed(loaded, e);
    }
  }

  private void failed(LoadedTls loaded, IOException failure) {
    retries.failed(env.clock().monotonicMs());
    refuse(loaded, new LoadedTls.Refusal(String.valueOf(failure.getMessage()), null));
  }

  private void refuse(LoadedTls loaded, LoadedTls.Refusal refusal) {
    if (!refusal.equals(loaded.refusal())) {
      env.log().warning("The previous TLS files stay in use: " + refusal.reason());
    }
    loaded.refusal(refusal);
  }
}
