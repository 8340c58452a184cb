/**
 * The subset of Go's text templates that {@code fastdp report -f} supports: fields, {@code json}, {@code range}, {@code
 * if}, {@code with} and a few functions. Pure; a template is executed on a JSON tree.
 */
@NullMarked
package io.fastdp.agent.http.template;

import org.jspecify.annotations.NullMarked;
