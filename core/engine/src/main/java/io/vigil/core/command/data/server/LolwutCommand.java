package io.vigil.core.command.data.server;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.READONLY;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;

/**
 * LOLWUT: a drawing that nobody needs, and the version of Redis that is answered as. Ours is the
 * moon, as it stands tonight over the northern half of the world.
 */
public final class LolwutCommand {
  private static final double MONTH_MS = 29.530588853 * 24 * 60 * 60 * 1000;

  /** The new moon of 6 January 2000, 18:14 UTC. */
  private static final long NEW_MOON_MS = 947_182_440_000L;

  /** Half the height of the moon in lines; a letter is half as wide as it is high. */
  private static final int RADIUS = 8;

  private LolwutCommand() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(LOLWUT);
  }

  private static final CommandSpec LOLWUT =
      command("lolwut")
          .routing(Routing.of(Kind.NODE))
          .group(CommandGroup.SERVER)
          .since("5.0.0")
          .arity(-1)
          .flags(READONLY, FAST)
          .arguments(arg("version", INTEGER).token("VERSION").optional())
          .summary("Returns a drawing and the version.")
          .handler((DataInvocation in) -> lolwut(in));

  private static void lolwut(DataInvocation in) {
    if (in.count() > 2 && in.is(1, "VERSION")) {
      in.integer(2);
    }
    in.reply().verbatim("txt", moon(in.nowMs()) + "Redis ver. " + in.redisVersion().text() + "\n");
  }

  /** The moon at {@code wallMs}: waxing it is lit from the right, waning from the left. */
  static String moon(long wallMs) {
    double age = Math.floorMod(wallMs - NEW_MOON_MS, (long) MONTH_MS) / MONTH_MS;
    double shadow = StrictMath.cos(2 * Math.PI * age);
    StringBuilder drawing = new StringBuilder();
    for (int line = -RADIUS; line <= RADIUS; line++) {
      double height = line / (RADIUS + 0.5);
      double halfWidth = Math.sqrt(1 - height * height);
      for (int column = -2 * RADIUS; column <= 2 * RADIUS; column++) {
        double x = column / (2 * RADIUS + 1.0);
        double fromDarkEdge = age < 0.5 ? x : -x;
        boolean isLit = fromDarkEdge > halfWidth * shadow;
        drawing.append(Math.abs(x) > halfWidth ? ' ' : isLit ? '@' : '.');
      }
      drawing.append('\n');
    }
    return drawing
        .append("\nThe moon, ")
        .append(Math.round(50 - 50 * shadow))
        .append(" % lit. ")
        .toString();
  }
}
