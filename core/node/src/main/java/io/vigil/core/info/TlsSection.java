package io.vigil.core.info;

import io.vigil.core.env.Env;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.LoadedTls.Certificate;
import io.vigil.core.env.LoadedTls.Certificates;
import io.vigil.core.observe.InfoRegistry;
import io.vigil.core.observe.InfoText;

/** INFO tls: the certificates in use, with the fields of Valkey 9.1. */
public record TlsSection(Env env) {
  private static final Certificates NONE = new Certificates(null, null, null, 0);

  public void register(InfoRegistry info) {
    info.section("server", this::writeExpiry);
    info.section("tls", this::write);
  }

  private void write(InfoText out) {
    LoadedTls tls = env.network().tls();
    Certificates loaded = tls == null ? NONE : tls.certificates();
    write(out, "server", loaded.server());
    write(out, "client", loaded.client());
    write(out, "ca", loaded.authority());
    if (tls != null) {
      boolean waits = tls.refusal() != null && tls.refusal().next() != null;
      LoadedTls.Trust trust = waits ? tls.refusal().next() : tls.trust();
      out.field("vigil_tls_cas", String.join(" ", trust.authorities()));
      out.field("vigil_tls_roots", String.join(" ", trust.roots()));
    }
  }

  /** For INFO server, which monitoring reads by default. */
  private void writeExpiry(InfoText out) {
    LoadedTls tls = env.network().tls();
    if (tls != null) {
      out.field(
          "vigil_tls_cert_expires_in_seconds", secondsUntil(tls.certificates().ownExpiryMs()));
      out.field(
          "vigil_tls_reload_error",
          tls.refusal() == null ? "" : tls.refusal().reason().replaceAll("[^ -~]", "?"));
    }
  }

  private void write(InfoText out, String use, Certificate certificate) {
    out.field("tls_" + use + "_cert_serial", certificate == null ? "none" : certificate.serial());
    out.field(
        "tls_" + use + "_cert_expires_in_seconds",
        certificate == null ? 0 : secondsUntil(certificate.expiryMs()));
  }

  private long secondsUntil(long timeMs) {
    return Math.max(0, timeMs - env.clock().wallMs()) / 1000;
  }
}
