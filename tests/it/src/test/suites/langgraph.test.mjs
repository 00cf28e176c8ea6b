// LangGraph.js's checkpointer validation, on its Redis checkpointer and the server at SUITE_PORT.
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { validate } from '@langchain/langgraph-checkpoint-validation';

const initializer = {
  checkpointerName: '@langchain/langgraph-checkpoint-redis',
  createCheckpointer: () => RedisSaver.fromUrl(`redis://127.0.0.1:${process.env.SUITE_PORT}`),
  async destroyCheckpointer(saver) {
    await saver.client.flushAll();
    await saver.end();
  },
};

validate(initializer);
