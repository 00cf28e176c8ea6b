package io.vigil.it.outage;

import io.vigil.it.Await;
import io.vigil.it.Script;
import io.vigil.it.ServerProcess;
import io.vigil.it.outage.Client.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The application's machine: the processes of all clients, and their proxy. A program gets each
 * route as a port, or as the ports of several Sentinels with commas between them.
 */
final class Clients implements AutoCloseable {
  /** The libraries of a language share one program, which these stand for. */
  private static final List<String> PROGRAMS =
      List.of("lettuce", "redis-py", "node-redis", "go-redis", "redis-rb", "phpredis");

  final Reports reports = new Reports();
  private final Path folder;
  private final ServerProcess proxy;
  private final List<Program> programs = new ArrayList<>();
  private final Map<Client, Program> workers = new HashMap<>();

  Clients(Path folder, ServerProcess proxy) {
    this.folder = folder;
    this.proxy = proxy;
  }

  void start(Map<Route, List<Integer>> routes) throws IOException {
    for (String library : PROGRAMS) {
      Stream<String> arguments =
          Client.of(List.of(library)).stream()
              .map(client -> client.route() + "=" + join(routes.get(client.route()), ","));
      run(library, library, arguments);
    }
    for (Client client : Client.of(Client.QUEUES)) {
      String ports = join(routes.get(client.route()), ",");
      String name = client.library() + "-" + client.route();
      run(name + "-producer", client.library(), Stream.of("producer", client.toString(), ports));
      workers.put(
          client, run(name, client.library(), Stream.of("worker", client.toString(), ports)));
    }
  }

  private static String join(List<? extends Number> numbers, String separator) {
    return numbers.stream().map(String::valueOf).collect(Collectors.joining(separator));
  }

  private Program run(String name, String library, Stream<String> arguments) throws IOException {
    List<String> command = Stream.concat(Commands.of(library, folder).stream(), arguments).toList();
    var builder = new ProcessBuilder(command).directory(folder.toFile());
    programs.add(new Program(builder, folder.resolve(name + ".log"), reports));
    return programs.getLast();
  }

  Map<Client, Program> workers() {
    return workers;
  }

  void freeze(int ms) throws IOException {
    Stream<Long> clients = programs.stream().flatMap(Program::processes).map(ProcessHandle::pid);
    String pids = join(Stream.concat(clients, Stream.of(proxy.pid())).toList(), " ");
    // The status is ignored, because RQ's child for a job may have exited meanwhile.
    Script.run(folder, Map.of(), "kill -STOP " + pids);
    Await.sleep(ms);
    Script.run(folder, Map.of(), "kill -CONT " + pids);
  }

  @Override
  public void close() throws IOException {
    programs.forEach(Program::close);
    proxy.close();
  }
}
