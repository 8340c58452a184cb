/**
 * The CNI (Container Network Interface) plugin. The container runtime executes the small C program {@code fastdp-cni},
 * which forwards each call to {@link io.fastdp.cni.CniSocket}. {@link io.fastdp.cni.ContainerOperation} then attaches or
 * detaches the pod through {@link io.fastdp.controller.attach.AttachmentService}.
 */
@NullMarked
package io.fastdp.cni;

import org.jspecify.annotations.NullMarked;
