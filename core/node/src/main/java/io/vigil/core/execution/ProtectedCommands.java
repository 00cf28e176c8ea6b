package io.vigil.core.execution;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.config.Settings;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Refusal;
import java.util.Locale;

/** DEBUG and what loads modules: each needs a setting that allows it. */
public record ProtectedCommands(Settings settings) {
  /** Null where the command may run. */
  public Refusal judge(Invocation in, CommandSpec spec) {
    boolean debug = spec.name().equals("debug");
    String name = debug ? "debug" : "module";
    String allowed = (debug ? settings.enableDebugCommand : settings.enableModuleCommand).get();
    boolean local = Sessions.isLocal(in.session().connection());
    if (allowed.equals("yes") || (allowed.equals("local") && local)) {
      return null;
    }
    return Refusal.error(
        "ERR "
            + name.toUpperCase(Locale.ROOT)
            + " command not allowed. If the enable-"
            + name
            + "-command option is set to \"local\", you can run it from a local connection,"
            + " otherwise you need to set this option in the configuration file, and then restart"
            + " the server.");
  }
}
