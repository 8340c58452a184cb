package io.fastdp.feature.http;

import java.util.regex.Pattern;

/**
 * Paths of the HTTP API that a feature serves.
 *
 * @param isStatusPage whether they only read. Those are also served at the status address. The others need the control
 *     API, and are refused to web pages.
 * @param whenOff the response of an agent in which the feature is off
 */
public record HttpPath(Pattern pattern, boolean isStatusPage, ApiResponse whenOff) {}
