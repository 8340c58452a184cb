/** The immutable results of the stages of an agent's start. Later stages and optional features take their parts from them. */
@NullMarked
package io.fastdp.agent.components;

import org.jspecify.annotations.NullMarked;
