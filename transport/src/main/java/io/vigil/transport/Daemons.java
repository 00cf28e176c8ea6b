package io.vigil.transport;

/** Creates threads that do not keep the JVM alive. */
public final class Daemons {
  private Daemons() {}

  public static Thread unstarted(String name, Runnable job) {
    Thread thread = new Thread(job, name);
    thread.setDaemon(true);
    return thread;
  }

  public static Thread start(String name, Runnable job) {
    Thread thread = unstarted(name, job);
    thread.start();
    return thread;
  }
}
