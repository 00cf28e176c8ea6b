package io.vigil.cli.cluster;

import io.vigil.core.resp.Reply;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * What the manager has around it.
 *
 * @param colours whether messages are coloured
 * @param pause waits for that many milliseconds
 * @param format a reply as programs read it
 */
public record Surroundings(
    InputStream in,
    OutputStream out,
    PrintStream err,
    boolean colours,
    LongConsumer pause,
    Function<Reply, byte[]> format) {}
