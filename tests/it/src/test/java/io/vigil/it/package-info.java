/** What the tests of several features share: processes, deployments and clients. */
package io.vigil.it;
