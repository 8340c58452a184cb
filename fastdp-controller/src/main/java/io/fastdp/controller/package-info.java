/**
 * The composition root: {@link io.fastdp.controller.AgentAssembly} builds an agent from its parts, beginning with the
 * {@link io.fastdp.controller.Adoption}; {@link io.fastdp.controller.Controller} starts and ends it.
 */
@NullMarked
package io.fastdp.controller;

import org.jspecify.annotations.NullMarked;
