package io.vigil.core.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The {@code search-*} directives of Redis 8, and their names in FT.CONFIG. Those that change
 * answers are group-wide. By default no result is cut off, unlike in Redis.
 */
public final class SearchSettings {
  /** As a limit on results, it means none. */
  public static final long UNLIMITED = 1L << 31;

  private static final long UINT_MAX = 0xffff_ffffL;

  /** Names and defaults of the directives that steer what only Redis has. */
  private static final String WITHOUT_EFFECT =
      """
      _bg-index-mem-pct-thr=100 _bg-index-oom-pause-time=0 _free-resource-on-thread=yes
      _fallback-to-main-thread-when-block-client-unavailable=yes _info-on-zero-indexes=no
      _max-foreground-timeout-limit=60000 _max-trim-delay-ms=5000 _min-trim-delay-ms=2000
      _numeric-compress=no _numeric-ranges-parents=0 _print-profile-clock=yes
      _prioritize-intersect-union-children=no _simulate-in-flex=no
      _trimming-state-check-delay-ms=100 bg-index-sleep-duration-us=1 bg-index-sleep-gap=100
      bm25std-tanh-factor=4 conn-per-shard=0 connect-timeout=10000 cursor-reply-threshold=1
      disk-buffer-percentage=20 disk-drop-read-cache=no disk-max-open-files=1024
      disk-use-direct-reads=no enable-unstable-features=no fork-gc-clean-threshold=100
      fork-gc-retry-interval=5 fork-gc-run-interval=30 fork-gc-sleep-before-exit=0 gc-scan-size=100
      indexer-yield-every-ops=1000 io-threads=1
      max-aggregate-groups=1000000 max-doctablesize=1000000 max-prefix-expansions=200
      min-operation-workers=4 min-phonetic-term-len=3 monitor-expiration=yes no-gc=no
      no-mem-pools=no partial-indexed-docs=no raw-docid-encoding=no threads=20
      tiered-hnsw-buffer-limit=1024 topology-validation-timeout=30000 union-iterator-heap=20
      vss-max-resize=0 workers=0 workers-priority-bias-threshold=1\
      """;

  /** The names in FT.CONFIG that differ from their directive's in more than case and dashes. */
  private static final List<String> IRREGULAR_OPTIONS =
      List.of(
          ("EXTLOAD FORKGC_SLEEP_BEFORE_EXIT FRISOINI GCSCANSIZE MAXAGGREGATERESULTS"
                  + " MAXDOCTABLESIZE MAXPREFIXEXPANSIONS MAXSEARCHRESULTS MINPREFIX MINSTEMLEN"
                  + " NOGC SEARCH_IO_THREADS SEARCH_THREADS")
              .split(" ", 0));

  public final NumberDirective defaultDialect;
  public final ChoiceDirective defaultScorer;
  public final NumberDirective timeoutMs;
  public final NumberDirective maxSearchResults;
  public final NumberDirective maxAggregateResults;
  public final NumberDirective minPrefixBytes;
  public final NumberDirective minStemBytes;
  public final NumberDirective multiTextSlop;
  public final NumberDirective cursorMaxIdleMs;
  public final NumberDirective cursorsPerIndex;

  private final Consumer<Directive> declared;
  private final Map<String, Directive> options = new LinkedHashMap<>();

  SearchSettings(Consumer<Directive> declared) {
    this.declared = declared;
    defaultDialect = honoured("search-default-dialect", 1, 4, 1);
    defaultScorer =
        declare(
            new ChoiceDirective(
                "search-default-scorer",
                "BM25STD",
                "BM25STD BM25 TFIDF TFIDF.DOCNORM DOCSCORE".split(" ", 0)));
    defaultScorer.add(Directive.Rule.GROUP_WIDE);
    timeoutMs = honoured("search-timeout", 0, Long.MAX_VALUE, 0);
    maxSearchResults = honoured("search-max-search-results", 0, UNLIMITED, UNLIMITED);
    maxAggregateResults = honoured("search-max-aggregate-results", 0, UNLIMITED, UNLIMITED);
    minPrefixBytes = honoured("search-min-prefix", 1, Long.MAX_VALUE, 1);
    minStemBytes = honoured("search-min-stem-len", 2, UINT_MAX, 4).clamped(2, Integer.MAX_VALUE);
    multiTextSlop = honoured("search-multi-text-slop", 0, UINT_MAX, 100).clamped(1, 100_000);
    cursorMaxIdleMs =
        honoured("search-cursor-max-idle", 1, Long.MAX_VALUE, 300_000)
            .clamped(1, Integer.MAX_VALUE);
    cursorsPerIndex = honoured("search-index-cursor-limit", 0, Long.MAX_VALUE, 128);
    declareWithoutEffect();
  }

  private void declareWithoutEffect() {
    for (String each : WITHOUT_EFFECT.split("\\s", 0)) {
      String name = "search-" + each.substring(0, each.indexOf('='));
      String initial = each.substring(each.indexOf('=') + 1);
      declare(
          Character.isDigit(initial.charAt(0))
              ? number(name, 0, Long.MAX_VALUE, Long.parseLong(initial))
              : new FlagDirective(name, initial.equals("yes")));
    }
    declare(new ChoiceDirective("search-on-timeout", "fail", "return", "fail", "return-strict"));
    declare(new ChoiceDirective("search-on-oom", "fail", "return", "fail", "ignore"));
    declare(new TextDirective("search-friso-ini", null));
    Settings.missing(declare(new TextDirective("search-ext-load", null)), "search extensions");
    options.put("MAXEXPANSIONS", options.get("MAXPREFIXEXPANSIONS"));
  }

  private NumberDirective honoured(String name, long low, long high, long initial) {
    NumberDirective directive = declare(number(name, low, high, initial));
    directive.add(Directive.Rule.GROUP_WIDE);
    return directive;
  }

  private static NumberDirective number(String name, long low, long high, long initial) {
    return new NumberDirective(name, NumberDirective.Form.INTEGER, false, low, high, initial);
  }

  private <D extends Directive> D declare(D directive) {
    String regular =
        directive.name().substring("search-".length()).toUpperCase(Locale.ROOT).replace('-', '_');
    String letters = regular.replace("_", "");
    options.put(
        IRREGULAR_OPTIONS.stream()
            .filter(each -> each.replace("SEARCH_", "").replace("_", "").equals(letters))
            .findFirst()
            .orElse(regular),
        directive);
    declared.accept(directive);
    return directive;
  }

  /** The directives by their names in FT.CONFIG. */
  public Map<String, Directive> options() {
    return Collections.unmodifiableMap(options);
  }

  /** By its name in FT.CONFIG, in any case; null if there is none. */
  public Directive option(String name) {
    return options.get(name.toUpperCase(Locale.ROOT));
  }
}
