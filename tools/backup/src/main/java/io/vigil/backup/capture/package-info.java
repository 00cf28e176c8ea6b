/**
 * {@code vigil backup run}. No thread that reads from a primary ever waits for the destination.
 *
 * <pre>
 *   primary --stream--> Follower --> Journal --> Spool --> StreamUploader --> Store
 *   primary --RDB-----> SnapshotJob -----------> Spool --> its uploader ----> Store
 * </pre>
 */
package io.vigil.backup.capture;
