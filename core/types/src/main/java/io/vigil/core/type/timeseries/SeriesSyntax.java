package io.vigil.core.type.timeseries;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;

/** The parts that the declarations of the time series commands share. */
final class SeriesSyntax {
  private SeriesSyntax() {}

  static CommandSpec.Builder writing(String name, String since, int arity) {
    return declare(name, since, arity).flags(CommandFlag.WRITE);
  }

  static CommandSpec.Builder reading(String name, String since, int arity) {
    return declare(name, since, arity).flags(CommandFlag.READONLY);
  }

  private static CommandSpec.Builder declare(String name, String since, int arity) {
    return command(name)
        .module(BundledModule.TIMESERIES)
        .categories(AclCategory.TIMESERIES)
        .since(since)
        .arity(arity);
  }

  static ArgumentSpec[] join(ArgumentSpec[] first, ArgumentSpec... rest) {
    return Stream.concat(Arrays.stream(first), Arrays.stream(rest)).toArray(ArgumentSpec[]::new);
  }

  /** The given arguments, followed by the options of a series. */
  static ArgumentSpec[] withOptions(boolean withEncoding, ArgumentSpec... leading) {
    ArgumentSpec encoding = choice("encoding", "COMPRESSED", "UNCOMPRESSED").token("ENCODING");
    return join(
        withEncoding ? join(leading, encoding.optional()) : leading,
        integer("retention").token("RETENTION").optional(),
        integer("size").token("CHUNK_SIZE").optional(),
        policy("policy").token("DUPLICATE_POLICY").optional(),
        block("ignore", integer("max-time-diff"), real("max-value-diff"))
            .token("IGNORE")
            .optional(),
        block("labels", string("label"), string("value")).token("LABELS").multiple().optional());
  }

  static ArgumentSpec policy(String name) {
    return choice(name, "BLOCK", "FIRST", "LAST", "MIN", "MAX", "SUM");
  }

  /** The given arguments, followed by a range and its options. */
  static ArgumentSpec[] withRange(ArgumentSpec... leading) {
    return join(
        leading,
        string("from"),
        string("to"),
        latest(),
        integer("timestamp").token("FILTER_BY_TS").multiple().optional(),
        block("values", real("min"), real("max")).token("FILTER_BY_VALUE").optional(),
        integer("count").token("COUNT").optional(),
        block(
                "aggregation",
                string("align").token("ALIGN").optional(),
                string("aggregators").token("AGGREGATION"),
                integer("bucket-duration"),
                string("bucket-timestamp").token("BUCKETTIMESTAMP").optional(),
                flag("empty", "EMPTY").optional())
            .optional());
  }

  /** The given arguments, followed by the labels to reply with and the filters. */
  static ArgumentSpec[] withFilters(ArgumentSpec... leading) {
    return join(
        leading,
        oneOf(
                "labels",
                flag("withlabels", "WITHLABELS"),
                string("label").token("SELECTED_LABELS").multiple())
            .optional(),
        string("filter").token("FILTER").multiple());
  }

  static ArgumentSpec latest() {
    return flag("latest", "LATEST").optional();
  }

  static ArgumentSpec string(String name) {
    return arg(name, ArgumentSpec.Type.STRING);
  }

  static ArgumentSpec integer(String name) {
    return arg(name, ArgumentSpec.Type.INTEGER);
  }

  static ArgumentSpec real(String name) {
    return arg(name, ArgumentSpec.Type.DOUBLE);
  }

  private static ArgumentSpec choice(String name, String... tokens) {
    return oneOf(
        name,
        Arrays.stream(tokens)
            .map(token -> flag(token.toLowerCase(Locale.ROOT), token))
            .toArray(ArgumentSpec[]::new));
  }
}
