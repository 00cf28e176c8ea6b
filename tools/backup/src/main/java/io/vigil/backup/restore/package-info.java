/**
 * Rebuilds the data of one moment. Everything is read and replayed before a target is touched.
 *
 * <pre>
 *   Plan (Window, Cuts) --> ReplayFiles --> scratch node --> Dataset --> RdbTarget | ServerTarget
 * </pre>
 */
package io.vigil.backup.restore;
