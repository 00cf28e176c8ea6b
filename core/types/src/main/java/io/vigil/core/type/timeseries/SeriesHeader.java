package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;
import java.util.List;

/** What precedes the chunks of a series in an RDB file. {@code source} may be null. */
record SeriesHeader(
    ByteString key,
    SeriesOptions options,
    List<Label> inheritedLabels,
    long lastTimestamp,
    double lastValue,
    long sampleCount,
    ByteString source,
    List<Rule> rules,
    long chunkCount) {}
