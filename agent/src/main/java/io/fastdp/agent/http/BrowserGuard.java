package io.fastdp.agent.http;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.HostHeader;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.feature.http.ApiResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses the requests of web pages that have no {@code Origin} header, by which the handlers recognise the others. A
 * browser sends none when a page loads an image, or reads from its own host name. A page can make that name resolve to
 * 127.0.0.1 (DNS rebinding). Immutable.
 *
 * @param allowedHosts the names by which a browser may call the agent, besides {@code localhost} and IP addresses
 */
record BrowserGuard(Set<String> allowedHosts) {
    private static final int FORBIDDEN = 403;

    /** Returns the refusal, or empty if the request may go on. */
    Optional<ApiResponse> refusal(HttpHeaders headers, String path, SocketAddress local) {
        if (!isBrowser(headers)) {
            return Optional.empty();
        }
        if (IpamHandler.primes(path)) {
            return Optional.of(ApiResponse.refusedToWebPages());
        }
        // A listener that other hosts can reach is called by names that the agent cannot know.
        boolean isLocal =
                !(local instanceof InetSocketAddress tcp) || tcp.getAddress().isLoopbackAddress();
        String host = headers.get(HttpHeaderNames.HOST);
        if (!isLocal
                || host == null
                || HostHeader.name(host).filter(this::isAllowed).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(ApiResponse.error(
                FORBIDDEN,
                "a browser may not call the agent by the name \""
                        + HostHeader.name(host).orElse(host)
                        + "\": use 127.0.0.1 or localhost. If this is the name of your proxy, list it in the agent's "
                        + LaunchFlag.HTTP_ALLOWED_HOSTS.dashed() + " or in its variable "
                        + LaunchFlag.HTTP_ALLOWED_HOSTS.name()));
    }

    /**
     * No single header is enough. Browsers send the {@code Sec-Fetch} headers only to HTTPS and loopback URLs, and the Fetch
     * standard lets a page replace the user agent, but not remove {@code Accept-Language}. Among scripts, PowerShell calls
     * itself Mozilla, and Node.js sends {@code Accept-Language} and a lone {@code Sec-Fetch-Mode}, which a page cannot set.
     */
    private static boolean isBrowser(HttpHeaders headers) {
        String userAgent = headers.get(HttpHeaderNames.USER_AGENT, "");
        return headers.contains(HttpHeaderNames.ORIGIN)
                || headers.contains("sec-fetch-site")
                || (userAgent.startsWith("Mozilla/") && !userAgent.contains("PowerShell/"))
                || (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE) && !headers.contains("sec-fetch-mode"));
    }

    /** RFC 6761 reserves {@code localhost} and the names below it, so no page's owner controls them. */
    private boolean isAllowed(String name) {
        return InetAddresses.isInetAddress(name) || ("." + name).endsWith(".localhost") || allowedHosts.contains(name);
    }
}
