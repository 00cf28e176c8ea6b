package io.vigil.core.command.data;

import static io.vigil.core.command.data.Words.ascii;

import io.vigil.core.base.Arguments;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * How replicas are told a command that a Redis 7.0 does not know. Inside a transaction such a
 * command would make it throw away all of it; so it travels in a script, which an older server runs
 * without any effect and a newer one, like ours, obeys.
 */
public final class NewerCommand {
  private static final byte[] EVAL = ascii("EVAL");
  private static final byte[] SCRIPT = ascii("redis.pcall(unpack(ARGV))");
  private static final byte[] ONE = ascii("1");
  private static final int WRAPPER_WORDS = 4;

  private NewerCommand() {}

  /** True if {@code eval} is such a script, whose one command did not fail on the primary. */
  public static boolean isWrapper(Arguments eval) {
    return Arrays.equals(
        eval.array(1), eval.offset(1), eval.offset(1) + eval.length(1), SCRIPT, 0, SCRIPT.length);
  }

  /** The command in such a script, as a view; any other effect is returned as it is. */
  public static Arguments unwrap(Arguments effect) {
    if (effect.count() <= WRAPPER_WORDS || !effect.is(0, "EVAL") || !isWrapper(effect)) {
      return effect;
    }
    Arguments command = new Arguments();
    for (int i = WRAPPER_WORDS; i < effect.count(); i++) {
      command.add(effect.array(i), effect.offset(i), effect.length(i));
    }
    return command;
  }

  /** Propagates {@code words}, some thousand at most, besides; their key is {@code key}. */
  public static void propagate(DataInvocation call, byte[] key, List<byte[]> words) {
    List<byte[]> script = new ArrayList<>(List.of(EVAL, SCRIPT, ONE, key));
    script.addAll(words);
    call.alsoPropagate(script.toArray(byte[][]::new));
  }
}
