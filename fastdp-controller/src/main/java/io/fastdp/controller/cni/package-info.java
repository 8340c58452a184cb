/**
 * The plugin for container runtimes: {@link io.fastdp.controller.cni.CniSocket} receives each call of the Container
 * Network Interface from a small program on the host, and {@link io.fastdp.controller.cni.ContainerCall} carries it out
 * with {@link io.fastdp.controller.bridge.Attachments}.
 */
@NullMarked
package io.fastdp.controller.cni;

import org.jspecify.annotations.NullMarked;
