/**
 * The typed model of an agent's status, rooted in {@link io.fastdp.diagnostics.report.AgentReport}. The agent fills
 * these records, {@code /report} serializes them, and the commands and the doctor read them. Their components are the
 * report's keys, in Weave Net's order. Those that no tool depends on are read leniently. Lists are not copied, because
 * the agent builds the entries of the large ones on demand. {@link io.fastdp.diagnostics.report.WeaveNetText} is the only
 * code that interprets messages.
 */
@NullMarked
package io.fastdp.diagnostics.report;

import org.jspecify.annotations.NullMarked;
