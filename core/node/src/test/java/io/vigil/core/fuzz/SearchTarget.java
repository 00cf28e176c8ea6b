package io.vigil.core.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.FuzzNode;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.node.TestClient;
import io.vigil.core.resp.Reply;
import java.util.List;

/** Any query, expression and options get exactly one reply. Tabs separate the arguments. */
final class SearchTarget implements FuzzTarget {
  private static final String SETUP =
      """
      FT.CREATE i SCHEMA t TEXT SORTABLE u TEXT NOSTEM INDEXEMPTY g TAG INDEXMISSING n NUMERIC p GEO \
      v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2
      HSET a t Red.cats,run u x g x,y n 1 p 1,2 v AAAA
      HSET b t cat.caf\303\251 u red g y n -2.5 p -170,80 v BBBB
      HSET c t \377 n inf
      """;

  private final String command;
  private final String seeds;
  private FuzzNode node;
  private TestClient client;

  private SearchTarget(String command, String seeds) {
    this.command = command;
    this.seeds = seeds;
  }

  static SearchTarget queries() {
    return new SearchTarget(
        "FT.SEARCH",
        """
        -@t|u:(red | ca*) ~"red cats" %cut%\tWITHSCORES\tSCORER\tTFIDF\tSLOP\t1\tINORDER
        (*at* w'c?t*')=>{$slop: 1; $weight: 2} | @u:'' | ismissing(@g) | @n>=1\tDIALECT\t2
        @g:{x\\-y | y* | "z"} @n:[(-3 +inf] | @p:[1 2 3 km]\tSORTBY\tt\tDESC\tWITHSORTKEYS
        *=>[KNN 2 @v $b EF_RUNTIME 5 AS d]\tRETURN\t3\td\tAS\te\tLIMIT\t1\t2\tDIALECT\t2
        @v:[VECTOR_RANGE 9 $b]=>{$YIELD_DISTANCE_AS: d} | $b\tSORTBY\td\tDIALECT\t2
        red\tFILTER\tn\t(0\t2\tGEOFILTER\tp\t1\t2\t3\tm\tINKEYS\t1\ta\tINFIELDS\t1\tt
        """);
  }

  static SearchTarget aggregations() {
    return new SearchTarget(
        "FT.AGGREGATE",
        """
        *\tFILTER\t!exists(@g) || -@n ^ 2 % 3 <= log2(1e3) && @t != NULL\tLOAD\t*\tADDSCORES
        *\tAPPLY\tformat("%s%s", substr(upper(@t), 1, -1), contains(@t, 'a'))\tSORTBY\t1\t@n
        red\tAPPLY\tcase(@n > 0, parsetime(timefmt(day(@n), "%c"), "%b %F"), geodistance(@p, 1, 2))
        red\tAPPLY\tsplit(@g)\tAS\ts\tGROUPBY\t1\t@s\tREDUCE\tTOLIST\t1\tt\tREDUCE\tSTDDEV\t1\tn
        *\tGROUPBY\t0\tREDUCE\tFIRST_VALUE\t3\tt\tBY\tg\tREDUCE\tQUANTILE\t2\tn\t0.5\tLIMIT\t0\t1
        *=>[KNN 2 @v $b AS d]\tLOAD\t3\t__key\tAS\tk\tWITHCURSOR\tCOUNT\t1\tDIALECT\t2
        """);
  }

  @Override
  public List<byte[]> seeds() {
    return seeds.lines().map(line -> line.getBytes(ISO_8859_1)).toList();
  }

  @Override
  public void run(byte[] input) {
    if (node == null) {
      node = FuzzNode.start("", new MemoryDisk());
      client = node.connect();
      assertThat(SETUP.lines().map(line -> client.raw(line.split(" "))))
          .noneMatch(reply -> reply.startsWith("-"));
    }
    String line = command + "\ti\t" + new String(input, ISO_8859_1) + "\tPARAMS\t2\tb\tAAAA";
    client.call("HELLO", input.length % 2 == 0 ? "2" : "3");
    Reply reply = client.call(line.split("\t", -1));
    node.assertNoUnexpectedFailure();
    assertThat(reply).isNotNull();
    assertThat(client.call("PING").asText()).isEqualTo("PONG");
  }
}
