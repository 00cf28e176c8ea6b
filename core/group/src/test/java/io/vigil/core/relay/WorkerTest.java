package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.resp.ByteQueue;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerTest {
  /** A tilde stands for the separator in the names of Celery's queues. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          redis-py,     BRPOP mail mail~3 mail~6 mail~9 1,                         WAITS
          ,             BRPOP celery celery~3 celery~6 celery~9 1,                 WAITS
          redis-py,     MULTI;ZADD unacked_index 1 tag;HSET unacked tag body;EXEC, WAITS
          redis-py,     SET shop:unacked_mutex token NX PX 300000,                 WAITS
          redis-py,     MULTI;LLEN celery;LLEN celery~3;EXEC,                      RECONNECTS
          redis-py,     SADD _kombu.binding.celery route,                          RECONNECTS
          redis-py,     LPUSH celery~3 task,                                       NONE
          valkey-py,    BLMOVE rq:queue:a rq:queue:a:intermediate LEFT RIGHT 405,  WAITS
          redis-py,     MULTI;EXPIRE rq:worker:w 480;HSET rq:worker:w a b;EXEC,    WAITS
          redis-py,     MULTI;SADD rq:queues q;HSET rq:job:1 a b;EXEC,             NONE
          redis-py,     PERSIST rq:job:1,                                          WAITS
          ioredis,      evalsha 0a 5 q:wait q:active q:prio q:events q:stalled,    WAITS
          ioredis,      eval return 5 q:wait q:active q:prio q:events q:stalled,   WAITS
          ioredis,      evalsha 0c 11 a b c d e f g h i j q:stalled,               WAITS
          ioredis,      evalsha 0b 5 q:wait q:paused q:meta q:id q:completed,      NONE
          redis-py,     HGETALL rq:job:1,                                          RECONNECTS
          redis-py,     WATCH rq:job:1:dependents,                                 WAITS
          redis-py,     SMEMBERS rq:job:1:dependents,                              RECONNECTS
          redis-py,     ZRANGEBYSCORE rq:scheduled:default 0 9,                    WAITS
          redis-py,     GET celery-task-meta-1,                                    RECONNECTS
          redis-py,     PSUBSCRIBE /0.celeryev/worker.*,                           WAITS
          redis-py(x),  blpop jobs 0,                                              RECONNECTS
          redis-py,     XREADGROUP GROUP g c COUNT 1 BLOCK 0 STREAMS s >,          RECONNECTS
          redis-py,     XREAD STREAMS s 0,                                         NONE
          redis-py,     SET page html,                                             NONE
          redis-py,     SET page rq:job:1,                                         NONE
          redis-py,     LPOP jobs,                                                 NONE
          ,             BLPOP jobs 0,                                              NONE
          ioredis,      BLPOP rq:queue:a 0,                                        NONE
          Lettuce(app), XREAD BLOCK 2000 STREAMS s 0,                              LISTENS
          Lettuce,      BLPOP jobs 0,                                              NONE
          """)
  void aWorkerIsKnownByItsLibraryAndCommands(String library, String commands, Worker expected) {
    ByteQueue input = new ByteQueue();
    for (String command : commands.replace("~", "\u0006\u0016").split(";", -1)) {
      input.appendCommand(Arguments.of(command.split(" ")), null);
    }
    ByteString name = library == null ? null : ByteString.of(library);
    var state = new ConnectionState("default", 0, 0, null, name, null, null, 0, List.of());

    assertThat(Worker.of(state, input)).isEqualTo(expected);
  }
}
