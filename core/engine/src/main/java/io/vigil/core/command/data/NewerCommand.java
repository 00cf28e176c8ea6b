package io.vigil.core.command.data;

import io.vigil.core.base.ScriptWrapper;
import java.util.List;

/**
 * How replicas are told a command that a Redis 7.0 does not know. Inside a transaction such a
 * command would make it throw away all of it; so it travels in a script, which an older server runs
 * without any effect and a newer one, like ours, obeys.
 */
public final class NewerCommand {
  private NewerCommand() {}

  /** Propagates {@code words}, some thousand at most, besides; their key is {@code key}. */
  public static void propagate(DataInvocation call, byte[] key, List<byte[]> words) {
    call.alsoPropagate(ScriptWrapper.wrap(key, words));
  }
}
