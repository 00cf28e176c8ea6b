package io.vigil.core.type.zset;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;
import static io.vigil.core.spec.KeySpec.keyword;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.zset.Geohash.Point;
import java.util.List;

/** Places on the globe: sorted sets whose scores are cells of a grid. */
final class GeoCommands {
  private GeoCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(
        GEOADD,
        GEOPOS,
        GEODIST,
        GEOHASH,
        GEOSEARCH,
        GEOSEARCHSTORE,
        GEORADIUS,
        GEORADIUS_RO,
        GEORADIUSBYMEMBER,
        GEORADIUSBYMEMBER_RO);
  }

  /** Besides its first key, what stands behind the last STORE or STOREDIST. */
  private static boolean findKeysOfRadius(Arguments words, int base, KeyPositions result) {
    int stored = -1;
    for (int i = base + 5; i + 1 < words.count(); i++) {
      if (words.is(i, "STORE") || words.is(i, "STOREDIST")) {
        stored = ++i;
      }
    }
    result.add(base + 1, KeyFlag.RO.mask() | KeyFlag.ACCESS.mask());
    if (stored > 0) {
      result.add(stored, KeyFlag.OW.mask() | KeyFlag.UPDATE.mask());
    }
    return true;
  }

  // Arguments that several declarations share; they stand before the first of them.

  private static final ArgumentSpec UNIT =
      oneOf("unit", flag("m", "M"), flag("km", "KM"), flag("ft", "FT"), flag("mi", "MI"));
  private static final ArgumentSpec FROM =
      oneOf(
              "from",
              arg("member", Type.STRING).token("FROMMEMBER"),
              block(
                      "longitude_latitude",
                      arg("longitude", Type.DOUBLE),
                      arg("latitude", Type.DOUBLE))
                  .token("FROMLONLAT"))
          .optional();
  private static final ArgumentSpec BY =
      oneOf(
          "by",
          block("circle", arg("radius", Type.DOUBLE).token("BYRADIUS"), UNIT),
          block("box", arg("width", Type.DOUBLE).token("BYBOX"), arg("height", Type.DOUBLE), UNIT),
          block(
                  "polygon",
                  arg("num-vertices", Type.INTEGER).token("BYPOLYGON"),
                  block("vertices", arg("longitude", Type.DOUBLE), arg("latitude", Type.DOUBLE))
                      .multiple())
              .since("9.0.0"));
  private static final ArgumentSpec ORDER =
      oneOf("order", flag("asc", "ASC"), flag("desc", "DESC")).optional();
  private static final ArgumentSpec COUNT = count(flag("any", "ANY"));
  private static final ArgumentSpec COUNT_ANY_SINCE_6_2 = count(flag("any", "ANY").since("6.2.0"));
  private static final ArgumentSpec WITH_COORD = flag("withcoord", "WITHCOORD").optional();
  private static final ArgumentSpec WITH_DIST = flag("withdist", "WITHDIST").optional();
  private static final ArgumentSpec WITH_HASH = flag("withhash", "WITHHASH").optional();

  private static ArgumentSpec count(ArgumentSpec any) {
    return block("count", arg("count", Type.INTEGER).token("COUNT"), any.optional()).optional();
  }

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.GEO).categories(AclCategory.GEO);
  }

  static final CommandSpec GEOADD =
      declare("geoadd")
          .since("3.2.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).rw().update())
          .history("6.2.0", "Accepts `CH`, `NX` and `XX`.")
          .arguments(
              keyArg("key"),
              oneOf("condition", flag("nx", "NX"), flag("xx", "XX")).since("6.2.0").optional(),
              flag("change", "CH").since("6.2.0").optional(),
              block(
                      "longitude_latitude_member",
                      arg("longitude", Type.DOUBLE),
                      arg("latitude", Type.DOUBLE),
                      arg("member", Type.STRING))
                  .multiple())
          .summary("Adds or updates members of a geospatial index.")
          .complexity("O(log N) per member, in a sorted set of N")
          .handler((DataInvocation call) -> add(call));

  static void add(DataInvocation call) {
    AddOptions none = AddOptions.none();
    boolean onlyMissing = false;
    boolean onlyPresent = false;
    boolean changes = false;
    int first = none.firstPair();
    boolean option = true;
    while (option && first < call.count()) {
      if (call.is(first, "NX")) {
        onlyMissing = true;
      } else if (call.is(first, "XX")) {
        onlyPresent = true;
      } else if (call.is(first, "CH")) {
        changes = true;
      } else {
        option = false;
      }
      first += option ? 1 : 0;
    }
    int places = (call.count() - first) / 3;
    if ((call.count() - first) % 3 != 0 || onlyMissing && onlyPresent) {
      throw CommandError.SYNTAX;
    }
    double[] scores = new double[places];
    byte[][] words = new byte[first + 2 * places][];
    words[0] = ascii("zadd");
    for (int i = 1; i < first; i++) {
      words[i] = call.arguments().copy(i);
    }
    for (int i = 0; i < places; i++) {
      Point point = GeoSearch.point(call, first + 3 * i);
      scores[i] = Geohash.of(point, Geohash.PLACE_STEP).firstScore();
      words[first + 2 * i] = Numbers.longBytes((long) scores[i]);
      words[first + 2 * i + 1] = call.arguments().copy(first + 3 * i + 2);
    }
    if (places == 0) {
      throw CommandError.SYNTAX;
    }
    AddOptions options =
        new AddOptions(onlyMissing, onlyPresent, false, false, changes, false, first);
    ZsetCommands.add(call, first + 2, 3, scores, options);
    call.rewrite(words);
  }

  static final CommandSpec GEOPOS =
      declare("geopos")
          .since("3.2.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("member", Type.STRING).multiple())
          .summary("Returns the longitude and latitude of geo members.")
          .complexity("O(1) per member")
          .handler((DataInvocation call) -> positions(call));

  static void positions(DataInvocation call) {
    long record = Zsets.lookup(call, 1);
    call.reply().array(call.count() - 2);
    for (int i = 2; i < call.count(); i++) {
      double score = score(call, record, i);
      if (Double.isNaN(score)) {
        call.reply().nullArray();
      } else {
        GeoSearch.answerPoint(call, Geohash.ofScore(score).center());
      }
    }
  }

  private static double score(DataInvocation call, long record, int member) {
    return record == 0 ? Double.NaN : Zsets.values(call).score(record, call.arguments(), member);
  }

  static final CommandSpec GEODIST =
      declare("geodist")
          .since("3.2.0")
          .arity(-4)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              arg("member1", Type.STRING),
              arg("member2", Type.STRING),
              UNIT.optional())
          .summary("Returns the distance between two geo members.")
          .complexity("O(log(N))")
          .handler((DataInvocation call) -> distance(call));

  static void distance(DataInvocation call) {
    double unit = call.count() == 5 ? GeoSearch.unit(call, 4) : 1;
    if (call.count() > 5) {
      throw CommandError.SYNTAX;
    }
    long record = Zsets.lookup(call, 1);
    double one = score(call, record, 2);
    double other = score(call, record, 3);
    if (Double.isNaN(one) || Double.isNaN(other)) {
      call.reply().nil();
      return;
    }
    double metres =
        GeoShape.distance(Geohash.ofScore(one).center(), Geohash.ofScore(other).center());
    call.reply().bulk(GeoSearch.distanceText(metres / unit));
  }

  static final CommandSpec GEOHASH =
      declare("geohash")
          .since("3.2.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("member", Type.STRING).multiple())
          .summary("Returns the geohash strings of geo members.")
          .complexity("O(1) per member")
          .handler((DataInvocation call) -> texts(call));

  static void texts(DataInvocation call) {
    long record = Zsets.lookup(call, 1);
    call.reply().array(call.count() - 2);
    for (int i = 2; i < call.count(); i++) {
      double score = score(call, record, i);
      if (Double.isNaN(score)) {
        call.reply().nil();
      } else {
        call.reply().bulk(Geohash.ofScore(score).text());
      }
    }
  }

  static final CommandSpec GEOSEARCH =
      declare("geosearch")
          .since("6.2.0")
          .arity(-7)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .history("7.0.0", "Units are case-insensitive.")
          .arguments(keyArg("key"), FROM, BY, ORDER, COUNT, WITH_COORD, WITH_DIST, WITH_HASH)
          .summary("Returns the geo members within a radius, box or polygon.")
          .complexity(
              "O(log N + M) for N members, of which M lie in the geohash cells that cover the area")
          .handler((DataInvocation call) -> GeoSearch.run(call, GeoSearch.Form.OPTIONS, false));

  static final CommandSpec GEOSEARCHSTORE =
      declare("geosearchstore")
          .routing(Routing.ONE_SLOT)
          .since("6.2.0")
          .arity(-8)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).ow().update(), key(2).ro().access())
          .history("7.0.0", "Units are case-insensitive.")
          .arguments(
              keyArg("destination"),
              keyArg("source").keySpec(1),
              FROM,
              BY,
              ORDER,
              COUNT,
              flag("storedist", "STOREDIST").optional())
          .summary("Stores the geo members within a radius, box or polygon.")
          .complexity(
              "O(log N + M) for N members, of which M lie in the geohash cells that cover the area")
          .handler(
              (DataInvocation call) -> GeoSearch.run(call, GeoSearch.Form.OPTIONS_STORE, true));

  static final CommandSpec GEORADIUS =
      declare("georadius")
          .routing(Routing.ONE_SLOT)
          .since("3.2.0")
          .arity(-6)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(
              key(1).ro().access(),
              keyword("STORE", 6).ow().update(),
              keyword("STOREDIST", 6).ow().update())
          .deprecated("6.2.0", "`GEOSEARCH` or `GEOSEARCHSTORE` with `BYRADIUS`")
          .history("6.2.0", "`COUNT` accepts `ANY`.")
          .history("7.0.0", "Units are case-insensitive.")
          .keyFinder(GeoCommands::findKeysOfRadius)
          .arguments(
              keyArg("key"),
              arg("longitude", Type.DOUBLE),
              arg("latitude", Type.DOUBLE),
              arg("radius", Type.DOUBLE),
              UNIT,
              WITH_COORD,
              WITH_DIST,
              WITH_HASH,
              COUNT_ANY_SINCE_6_2,
              ORDER,
              keyArg("key").keySpec(1).token("STORE").optional(),
              keyArg("key").keySpec(2).token("STOREDIST").optional())
          .summary("Returns or stores the geo members within a radius of a point.")
          .complexity(
              "O(log N + M) for N members, of which M lie in the geohash cells that cover the area")
          .handler((DataInvocation call) -> GeoSearch.run(call, GeoSearch.Form.POINT, true));

  static final CommandSpec GEORADIUS_RO =
      declare("georadius_ro")
          .since("3.2.10")
          .arity(-6)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .deprecated("6.2.0", "`GEOSEARCH` with `BYRADIUS`")
          .history("6.2.0", "`COUNT` accepts `ANY`.")
          .arguments(
              keyArg("key"),
              arg("longitude", Type.DOUBLE),
              arg("latitude", Type.DOUBLE),
              arg("radius", Type.DOUBLE),
              UNIT,
              WITH_COORD,
              WITH_DIST,
              WITH_HASH,
              COUNT_ANY_SINCE_6_2,
              ORDER)
          .summary("Returns the geo members within a radius of a point.")
          .complexity(
              "O(log N + M) for N members, of which M lie in the geohash cells that cover the area")
          .handler((DataInvocation call) -> GeoSearch.run(call, GeoSearch.Form.POINT, false));

  static final CommandSpec GEORADIUSBYMEMBER =
      declare("georadiusbymember")
          .routing(Routing.ONE_SLOT)
          .since("3.2.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(
              key(1).ro().access(),
              keyword("STORE", 5).ow().update(),
              keyword("STOREDIST", 5).ow().update())
          .deprecated("6.2.0", "`GEOSEARCH` or `GEOSEARCHSTORE` with `BYRADIUS` and `FROMMEMBER`")
          .history("7.0.0", "Units are case-insensitive.")
          .keyFinder(GeoCommands::findKeysOfRadius)
          .arguments(
              keyArg("key"),
              arg("member", Type.STRING),
              arg("radius", Type.DOUBLE),
              UNIT,
              WITH_COORD,
              WITH_DIST,
              WITH_HASH,
              COUNT,
              ORDER,
              keyArg("key").keySpec(1).token("STORE").optional(),
              keyArg("key").keySpec(2).token("STOREDIST").optional())
          .summary("Returns or stores the geo members within a radius of a member.")
          .complexity(
              "O(log N + M) for N members, of which M lie in the geohash cells that cover the area")
          .handler((DataInvocation call) -> GeoSearch.run(call, GeoSearch.Form.MEMBER, true));

  static final CommandSpec GEORADIUSBYMEMBER_RO =
      declare("georadiusbymember_ro")
          .since("3.2.10")
          .arity(-5)
          .flags(CommandFlag.READONLY)
          .keys(key(1).ro().access())
          .deprecated("6.2.0", "`GEOSEARCH` with `BYRADIUS` and `FROMMEMBER`")
          .arguments(
              keyArg("key"),
              arg("member", Type.STRING),
              arg("radius", Type.DOUBLE),
              UNIT,
              WITH_COORD,
              WITH_DIST,
              WITH_HASH,
              COUNT,
              ORDER)
          .summary("Returns the geo members within a radius of a member.")
          .complexity(
              "O(log N + M) for N members, of which M lie in the geohash cells that cover the area")
          .handler((DataInvocation call) -> GeoSearch.run(call, GeoSearch.Form.MEMBER, false));
}
