package io.vigil.core.keyspace;

import io.vigil.core.base.ByteString;
import io.vigil.core.config.SearchSettings;
import io.vigil.core.config.Settings;
import io.vigil.core.config.TimeSeriesDefaults;
import io.vigil.core.env.Kernels;
import java.util.List;

/** What the keyspace derives from the directives, so that no command has to parse them. */
public final class KeyspaceSettings {
  /** False when due keys are deleted only where they are looked at: DEBUG SET-ACTIVE-EXPIRE. */
  public boolean activeExpiry = true;

  /** {@code notify-keyspace-events}, as {@link NotifyClass} masks. */
  public int notifyClasses;

  /** True when {@link Effects} wants to know of every key that comes to be. */
  public boolean tellsNewKeys;

  /** True when {@link Effects} wants to know of every key that was to be read and is not there. */
  public boolean tellsMisses;

  /** The keys in database 0 that take events, and are never evicted. */
  List<ByteString> eventStreams = List.of();

  /** True if there are any. {@link Effects} then sees what is about to be removed. */
  public boolean hasEventStreams;

  /** True under an LFU policy: access clocks count frequency, not idleness. */
  public boolean lfu;

  /** {@code maxmemory-policy}: which key goes first when memory is short. */
  public EvictionPolicy evictionPolicy;

  /**
   * False where every value counts its own use, so that small integers cannot be one shared value:
   * a limit of memory under a policy that goes by use.
   */
  public boolean sharesIntegers;

  /** How lists are cut into nodes. */
  public ListLimits lists = ListLimits.DEFAULT;

  /** {@code bf-*} and {@code cf-*}. */
  public FilterSettings filters;

  /** The {@code ts-*} directives. */
  public TimeSeriesDefaults timeSeries;

  /** The {@code search-*} directives. */
  public final SearchSettings search;

  /** {@code vigil-skip-unsupported-indexes}. */
  public boolean skipsUnsupportedIndexes;

  /** For the distances in vector sets. */
  public Kernels kernels = Kernels.SCALAR;

  final Settings config;

  KeyspaceSettings(Settings config) {
    this.config = config;
    search = config.search;
    refresh();
  }

  /** True if {@code vigil-event-stream} names this key of database 0 as a stream. */
  public boolean isEventStream(byte[] key, int offset, int length) {
    for (int i = 0; i < eventStreams.size(); i++) {
      if (eventStreams.get(i).contentEquals(key, offset, length)) {
        return true;
      }
    }
    return false;
  }

  /** Call after any directive has changed. */
  public void refresh() {
    config.setMaxListpackEntries.defaultTo(config.redisVersion().setMaxListpackEntries());
    notifyClasses = 0;
    for (NotifyClass each : NotifyClass.values()) {
      notifyClasses |= config.notifyEvents.includes(each.letter()) ? each.mask() : 0;
    }
    eventStreams = config.vigilEventStream.streams();
    hasEventStreams = config.vigilEventStream.isSet();
    tellsNewKeys =
        (notifyClasses & NotifyClass.NEW.mask()) != 0
            || config.vigilEventStream.get().stream().anyMatch(line -> line.selects("new"));
    tellsMisses = (notifyClasses & NotifyClass.KEY_MISS.mask()) != 0;
    evictionPolicy = EvictionPolicy.named(config.maxMemoryPolicy.get());
    lfu = evictionPolicy.countsFrequency();
    sharesIntegers = config.maxMemoryBytes.get() == 0 || !evictionPolicy.goesByUse();
    lists =
        new ListLimits(
            config.listMaxListpackSize.getInt(),
            config.listCompressDepth.getInt(),
            lists.largeBytes());
    filters =
        new FilterSettings(
            config.bloomErrorRate(),
            config.bfInitialSize.get(),
            config.bfExpansionFactor.get(),
            config.cfInitialSize.get(),
            config.cfBucketSize.get(),
            config.cfMaxIterations.get(),
            config.cfExpansionFactor.get(),
            config.cfMaxExpansions.get());
    timeSeries = TimeSeriesDefaults.of(config);
    skipsUnsupportedIndexes = config.vigilSkipUnsupportedIndexes.get();
  }
}
