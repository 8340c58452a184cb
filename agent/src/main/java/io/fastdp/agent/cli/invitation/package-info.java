/** The invitation with which a host joins a network: its text, its settings, and its check against the members (ADR 72). */
@NullMarked
package io.fastdp.agent.cli.invitation;

import org.jspecify.annotations.NullMarked;
