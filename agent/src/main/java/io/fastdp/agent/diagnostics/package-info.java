/**
 * Connects the diagnostic tools to Docker and Kubernetes, which the module {@code diagnostics} does not depend on. The
 * agent and the commands pass these classes to the doctor, the tracer and the container lookup.
 */
@NullMarked
package io.fastdp.agent.diagnostics;

import org.jspecify.annotations.NullMarked;
