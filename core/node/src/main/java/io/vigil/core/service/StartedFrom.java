package io.vigil.core.service;

import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;

/**
 * What a node is made from once its configuration has been read.
 *
 * @param registry the directives as they are now
 * @param loader has read them, and knows the lines that belong to none
 * @param file absolute path of the configuration file, which the node may rewrite; null for none
 * @param executable path of the program that runs, for INFO
 * @param pidFile absolute path of the file to remove at the end, or null
 */
public record StartedFrom(
    ConfigRegistry registry, ConfigLoader loader, String file, String executable, String pidFile) {}
