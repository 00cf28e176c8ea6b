/** Self-managed groups, their proxies and their clients. */
package io.vigil.it.group;
