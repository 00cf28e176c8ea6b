package io.vigil.core.search;

import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.search.aggregate.Cursors;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.schema.SchemaInfo;

/**
 * The reply of FT.INFO. node-redis 4 reads it by position, so new fields belong at the end, and the
 * figures of structures that only Redis has are sent as 0.
 */
record IndexInfo(ReplyWriter out, SearchIndex index, Cursors cursors) {
  private static final double MEGABYTE = 1 << 20;

  void write() {
    out.map(SchemaInfo.pairs(index.schema()) + 22L);
    SchemaInfo.write(out, index.schema());
    sizes();
    named("hash_indexing_failures").integer(index.documents.failures());
    named("indexing").integer(index.build.isComplete() ? 0 : 1);
    named("percent_indexed").doubleValue(index.build.progress());
    named("gc_stats").map(3);
    zeros("bytes_collected", "total_ms_run", "total_cycles");
    named("cursor_stats").map(4);
    named("global_idle").integer(cursors.count());
    named("global_total").integer(cursors.count());
    named("index_capacity")
        .integer(index.database().keyspace().settings().search.cursorsPerIndex.get());
    named("index_total").integer(cursors.count(index));
    SchemaInfo.writeStopwords(out, index.schema());
    named("total_index_memory_sz_mb").doubleValue(index.blockBytes() / MEGABYTE);
    named("Index Errors").map(4);
    named("indexing failures").integer(index.documents.failures());
    named("last indexing error").bulk(index.lastFailure());
    named("last indexing error key").bulk(index.lastFailedKey());
    named("background indexing status").simple(index.build.lacksMemory() ? "OOM failure" : "OK");
  }

  private void sizes() {
    long records = index.terms.postingCount();
    double invertedBytes = (double) (index.blockBytes() - index.vectorBytes());
    named("num_docs").integer(index.documents.size());
    named("max_doc_id").integer(index.documents.end());
    named("num_terms").integer(index.terms.size());
    named("num_records").integer(records);
    named("inverted_sz_mb").doubleValue(invertedBytes / MEGABYTE);
    named("vector_index_sz_mb").doubleValue(index.vectorBytes() / MEGABYTE);
    named("total_inverted_index_blocks").integer(0);
    zeros(
        "offset_vectors_sz_mb",
        "doc_table_size_mb",
        "sortable_values_size_mb",
        "key_table_size_mb");
    named("records_per_doc_avg").doubleValue(records / Math.max(1.0, index.documents.size()));
    named("bytes_per_record_avg").doubleValue(records == 0 ? 0 : invertedBytes / records);
    zeros("offsets_per_term_avg", "offset_bits_per_record_avg");
  }

  private void zeros(String... names) {
    for (String name : names) {
      named(name).doubleValue(0);
    }
  }

  private ReplyWriter named(String name) {
    out.simple(name);
    return out;
  }
}
