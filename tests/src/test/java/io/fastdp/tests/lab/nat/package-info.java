/** Nodes at several sites, behind NAT routers and firewalls. */
@NullMarked
package io.fastdp.tests.lab.nat;

import org.jspecify.annotations.NullMarked;
