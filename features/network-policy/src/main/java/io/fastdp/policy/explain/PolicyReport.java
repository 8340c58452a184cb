package io.fastdp.policy.explain;

import io.fastdp.base.json.JsonRecord;

/**
 * The result of a {@code fastdp policy} command, as text and as JSON. Immutable.
 *
 * @param text the report for a terminal, as complete lines
 * @param fields the same content for programs
 */
public record PolicyReport(String text, JsonRecord fields) {}
