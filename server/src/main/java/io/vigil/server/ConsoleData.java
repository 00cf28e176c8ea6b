package io.vigil.server;

import io.vigil.admin.discovery.Insider;
import io.vigil.admin.doctor.Doctor;
import io.vigil.core.acl.AuditLog;
import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.base.Version;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.service.ChartHistory;
import io.vigil.core.service.ConsoleLogin;
import io.vigil.core.service.LocalView;
import io.vigil.core.service.Telemetry;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The JSON that the web console fetches. Its methods are called in the core, and the suppliers that
 * they return outside it, so that commands do not wait for the formatting.
 *
 * <p>A replica's lag counts unacknowledged bytes, so it can include a second of writes that it has
 * already received. The console marks an estimated lag as approximate, draws a link of unknown
 * state in grey, and shows memory against the lower of {@code maxmemory} and the data limit. Only
 * the leading Sentinel, or the winner of a cluster's election, has every vote of a failover.
 */
final class ConsoleData {
  private final Settings settings;
  private final String mode;
  private final Telemetry telemetry;
  private final ChartHistory history;
  private final ConsoleDoctor doctor;

  ConsoleData(
      Settings settings, Env env, String mode, Telemetry telemetry, Consumer<Runnable> core) {
    this.settings = settings;
    this.mode = mode;
    this.telemetry = telemetry;
    this.history = new ChartHistory(telemetry, env.timers());
    this.doctor = new ConsoleDoctor(env.clock()::monotonicMs, core);
  }

  void recordHistory(boolean on) {
    history.enable(on);
  }

  /** A browser first asks without a login, which is no failure. */
  boolean admits(ConsoleLogin login, Address browser) {
    boolean opens = telemetry.opensConsole(login);
    if (!opens && !login.equals(ConsoleLogin.NONE)) {
      telemetry.access().auditFailedLogin(login.user(), new AuditLog.Place(browser.joined(), null));
    }
    return opens;
  }

  Supplier<JsonObject> status(String group) {
    JsonObject status = new JsonObject().put("version", Version.VIGIL).put("mode", mode);
    telemetry.writeStatus(status, group);
    String shown = telemetry.shownGroup(group);
    status.put("doctor", doctor.report(shown, () -> examination(shown)));
    status.put("wallMs", System.currentTimeMillis());
    return () -> status;
  }

  private Callable<JsonObject> examination(String group) {
    LocalView view = telemetry.localView(group);
    if (view == null) {
      return () -> new JsonObject().put("error", "there is no group");
    }
    Insider insider = new Insider(view, settings);
    return () ->
        Doctor.console(insider.self, insider.access()).put("self", insider.self.toString());
  }

  Supplier<JsonObject> history(String group) {
    List<ChartSample> own = history.of(telemetry.shownGroup(group));
    Supplier<List<JsonObject>> points =
        Objects.requireNonNullElse(
            telemetry.groupPoints(group), () -> own.stream().map(ChartSample::toJson).toList());
    return () -> new JsonObject().put("samples", points.get());
  }
}
