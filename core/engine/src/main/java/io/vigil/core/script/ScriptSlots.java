package io.vigil.core.script;

import io.vigil.core.base.Arguments;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;

/** What the calls of one script may reach at a node of a cluster, by the slots of their keys. */
@FunctionalInterface
public interface ScriptSlots {
  /** Where there is no cluster, and for scripts that must be obeyed: everything. */
  ScriptSlots ANY = (session, command, words) -> null;

  /**
   * The error of a call that may not run here; null when it may.
   *
   * @param session of the calls: ASKING and READONLY hold as for the client
   */
  String refusal(Session session, Command command, Arguments words);
}
