package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.base.ByteString;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.CacheMode;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** CLIENT TRACKING and its like: a client that keeps copies of values asks to hear of changes. */
final class TrackingCommands {
  private static final CommandError OTHER_BROADCAST =
      new CommandError(
          "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and"
              + " then re-enabling it with a different mode.");
  private static final CommandError OTHER_CHOICE =
      new CommandError(
          "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and"
              + " then re-enabling it with a different mode.");

  private TrackingCommands() {}

  static final CommandSpec TRACKING =
      ClientCommands.sub("tracking", "6.0.0", -3)
          .routing(Routing.of(Kind.TRACKING))
          .arguments(
              oneOf("status", flag("on", "ON"), flag("off", "OFF")),
              arg("client-id", INTEGER).token("REDIRECT").optional(),
              arg("prefix", STRING).token("PREFIX").optional().multipleToken(),
              flag("bcast", "BCAST").optional(),
              flag("optin", "OPTIN").optional(),
              flag("optout", "OPTOUT").optional(),
              flag("noloop", "NOLOOP").optional())
          .summary("Enables or disables invalidation messages for client-side caching.")
          .complexity("O(1), and O(N) for N prefixes")
          .handler(TrackingCommands::tracking);

  /** The options of one call. */
  private static final class Options {
    Session redirect;
    boolean broadcast;
    boolean optIn;
    boolean optOut;
    boolean noLoop;
    final List<ByteString> prefixes = new ArrayList<>();
  }

  private static void tracking(Invocation in) {
    Options options = options(in);
    Session session = in.session();
    if (in.is(2, "ON")) {
      requireCompatible(options, session.cacheMode());
      CacheMode mode = session.cacheMode() == null ? new CacheMode() : session.cacheMode();
      mode.set(options.broadcast, options.optIn, options.optOut, options.noLoop, options.redirect);
      in.services().tracking().enable(session, mode, options.prefixes);
    } else if (in.is(2, "OFF")) {
      in.services().tracking().disable(session);
    } else {
      throw CommandError.SYNTAX;
    }
    in.reply().ok();
  }

  private static Options options(Invocation in) {
    Options options = new Options();
    for (int at = 3; at < in.count(); at++) {
      boolean more = at + 1 < in.count();
      if (in.is(at, "REDIRECT") && more) {
        at++;
        options.redirect = redirect(in, at, options.redirect);
      } else if (in.is(at, "BCAST")) {
        options.broadcast = true;
      } else if (in.is(at, "OPTIN")) {
        options.optIn = true;
      } else if (in.is(at, "OPTOUT")) {
        options.optOut = true;
      } else if (in.is(at, "NOLOOP")) {
        options.noLoop = true;
      } else if (in.is(at, "PREFIX") && more) {
        at++;
        options.prefixes.add(ByteString.copyOf(in.arguments(), at));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return options;
  }

  private static Session redirect(Invocation in, int index, Session before) {
    if (before != null) {
      throw new CommandError("ERR A client can only redirect to a single other client");
    }
    Session target = in.services().sessions().byId(in.integer(index));
    if (target == null) {
      throw new CommandError("ERR The client ID you want redirect to does not exist");
    }
    return target;
  }

  /** What is asked for must go together, and with the mode in force; null when there is none. */
  private static void requireCompatible(Options options, CacheMode mode) {
    if (!options.broadcast && !options.prefixes.isEmpty()) {
      throw new CommandError("ERR PREFIX option requires BCAST mode to be enabled");
    }
    if (mode != null && mode.isBroadcast() != options.broadcast) {
      throw OTHER_BROADCAST;
    }
    if (options.broadcast && (options.optIn || options.optOut)) {
      throw new CommandError("ERR OPTIN and OPTOUT are not compatible with BCAST");
    }
    if (options.optIn && options.optOut) {
      throw new CommandError("ERR You can't specify both OPTIN mode and OPTOUT mode");
    }
    if (mode != null && (options.optIn && mode.isOptOut() || options.optOut && mode.isOptIn())) {
      throw OTHER_CHOICE;
    }
    requireNoOverlap(options.prefixes, mode == null ? new TreeSet<>() : mode.prefixes());
  }

  /** Sorted sets detect an overlap. Only then does a linear search find the pair to report. */
  private static void requireNoOverlap(List<ByteString> given, NavigableSet<ByteString> existing) {
    NavigableSet<ByteString> overlapping = overlapping(given);
    for (int i = 0; i < given.size(); i++) {
      ByteString prefix = given.get(i);
      if (overlapsExisting(prefix, existing)) {
        requireApart(prefix, existing, "an existing prefix");
      }
      if (overlapping.contains(prefix)) {
        requireApart(prefix, given.subList(i + 1, given.size()), "another provided prefix");
      }
    }
  }

  /** The prefixes that overlap another. In sorted order, each is followed by its extensions. */
  private static NavigableSet<ByteString> overlapping(List<ByteString> prefixes) {
    NavigableSet<ByteString> found = new TreeSet<>();
    ByteString shortest = null;
    for (ByteString prefix : prefixes.stream().sorted().toList()) {
      if (shortest != null && prefix.startsWith(shortest)) {
        found.add(shortest);
        found.add(prefix);
      } else {
        shortest = prefix;
      }
    }
    return found;
  }

  /** Existing prefixes never overlap, except for the empty one that BCAST without PREFIX adds. */
  private static boolean overlapsExisting(ByteString prefix, NavigableSet<ByteString> existing) {
    ByteString below = existing.floor(prefix);
    ByteString above = existing.ceiling(prefix);
    return existing.contains(ByteString.EMPTY)
        || (below != null && prefix.startsWith(below))
        || (above != null && above.startsWith(prefix));
  }

  /** No key may have two prefixes of a client, as it would be told twice. */
  private static void requireApart(ByteString prefix, Iterable<ByteString> others, String what) {
    for (ByteString other : others) {
      if (prefix.startsWith(other) || other.startsWith(prefix)) {
        throw new CommandError(
            "ERR Prefix '"
                + prefix
                + "' overlaps with "
                + what
                + " '"
                + other
                + "'. Prefixes for a single client must not overlap.");
      }
    }
  }

  static final CommandSpec CACHING =
      ClientCommands.sub("caching", "6.0.0", 3)
          .routing(Routing.of(Kind.CACHING))
          .arguments(oneOf("mode", flag("yes", "YES"), flag("no", "NO")))
          .summary("Sets whether the next command's keys are tracked for client-side caching.")
          .complexity("O(1)")
          .handler(TrackingCommands::caching);

  private static void caching(Invocation in) {
    CacheMode mode = in.session().cacheMode();
    if (mode == null) {
      throw new CommandError(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
    }
    if (in.is(2, "YES")) {
      if (!mode.isOptIn()) {
        throw new CommandError(
            "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.");
      }
    } else if (!in.is(2, "NO")) {
      throw CommandError.SYNTAX;
    } else if (!mode.isOptOut()) {
      throw new CommandError(
          "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.");
    }
    mode.choose(true);
    in.reply().ok();
  }

  static final CommandSpec GETREDIR =
      ClientCommands.sub("getredir", "6.0.0", 2)
          .summary("Returns the ID of the client that receives this connection's invalidations.")
          .complexity("O(1)")
          .handler((Invocation in) -> in.reply().integer(redirectId(in.session().cacheMode())));

  private static long redirectId(CacheMode mode) {
    return mode == null ? -1 : mode.redirectId();
  }

  static final CommandSpec TRACKINGINFO =
      ClientCommands.sub("trackinginfo", "6.2.0", 2)
          .summary("Returns this connection's client-side caching settings.")
          .complexity("O(1)")
          .handler(TrackingCommands::trackingInfo);

  private static void trackingInfo(Invocation in) {
    CacheMode mode = in.session().cacheMode();
    ReplyWriter reply = in.reply();
    reply.map(3);
    reply.bulk("flags");
    List<String> flags = flags(mode);
    reply.set(flags.size());
    flags.forEach(reply::bulk);
    reply.field("redirect", redirectId(mode));
    reply.bulk("prefixes");
    Collection<ByteString> prefixes = mode == null ? List.of() : mode.prefixes();
    reply.array(prefixes.size());
    prefixes.forEach(prefix -> reply.bulk(prefix.array()));
  }

  private static List<String> flags(CacheMode mode) {
    if (mode == null) {
      return List.of("off");
    }
    List<String> flags = new ArrayList<>();
    flags.add("on");
    add(flags, mode.isBroadcast(), "bcast");
    add(flags, mode.isOptIn(), "optin");
    add(flags, mode.isOptIn() && mode.isChosen(), "caching-yes");
    add(flags, mode.isOptOut(), "optout");
    add(flags, mode.isOptOut() && mode.isChosen(), "caching-no");
    add(flags, mode.isNoLoop(), "noloop");
    add(flags, mode.isRedirectBroken(), "broken_redirect");
    return flags;
  }

  private static void add(List<String> flags, boolean condition, String flag) {
    if (condition) {
      flags.add(flag);
    }
  }
}
