package io.vigil.transport.epoll;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;

/** Makes selectors and channels over the system calls of Linux. Any thread may use it. */
public abstract class EpollProvider extends SelectorProvider {
  /** Null where the platform or the Java version rules it out. */
  private static final EpollProvider INSTANCE = load();

  EpollProvider() {}

  private static EpollProvider load() {
    String processor = System.getProperty("os.arch");
    boolean known = processor.equals("amd64") || processor.equals("aarch64");
    boolean linux = System.getProperty("os.name").equals("Linux");
    boolean hasOptions = ModuleLayer.boot().findModule("jdk.net").isPresent();
    if (!known || !linux || !hasOptions || Runtime.version().feature() < 25) {
      return null;
    }
    try {
      return Class.forName("io.vigil.transport.epoll.NativeEpollProvider")
          .asSubclass(EpollProvider.class)
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The build lacks its Java 25 classes", e);
    }
  }

  /**
   * This provider on Linux (x86-64 or AArch64) with Java 25 or later and {@code
   * --enable-native-access}; otherwise the JDK's.
   */
  public static SelectorProvider orElseOfJdk() {
    return INSTANCE != null && INSTANCE.hasNativeAccess() ? INSTANCE : SelectorProvider.provider();
  }

  /** Links the system calls beside whatever else a start does, since it takes some 40 ms. */
  public static void prepare() {
    if (orElseOfJdk() == INSTANCE) {
      Thread thread = new Thread(INSTANCE::linkSystemCalls, "vigil-system-calls");
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** True when a listener on IPv6 leaves IPv4 to others; with the JDK's it never does. */
  public static boolean servesApart(SelectorProvider provider) {
    return provider == INSTANCE;
  }

  /** The number that the system knows a connection by, or -1: the JDK does not tell. */
  public static int descriptor(SocketChannel channel) {
    return INSTANCE == null ? -1 : INSTANCE.descriptorOf(channel);
  }

  /** What has been written but not acknowledged by the peer; 0 for the JDK's channels. */
  public static int unacknowledgedBytes(SocketChannel channel) {
    int descriptor = descriptor(channel);
    return descriptor < 0 ? 0 : INSTANCE.sendQueueBytes(descriptor);
  }

  /**
   * Sets the time slice of a thread, by its id in the kernel. Does nothing without system calls.
   */
  public static void setTimeSlice(long threadId, Duration slice) throws IOException {
    if (orElseOfJdk() == INSTANCE) {
      INSTANCE.timeSlice(threadId, slice.toNanos());
    }
  }

  abstract void timeSlice(long threadId, long nanos) throws IOException;

  abstract int sendQueueBytes(int descriptor);

  abstract boolean hasNativeAccess();

  abstract void linkSystemCalls();

  abstract int descriptorOf(SocketChannel channel);
}
