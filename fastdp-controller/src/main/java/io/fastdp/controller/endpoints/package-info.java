/**
 * The location of every endpoint, which agents tell each other on the gossip channel {@code fastdp-endpoints}: claims
 * that merge without conflict, their wire form, and the channel's owner, {@link
 * io.fastdp.controller.endpoints.EndpointGossip}.
 */
@NullMarked
package io.fastdp.controller.endpoints;

import org.jspecify.annotations.NullMarked;
