package io.fastdp.agent.http;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.feature.http.ApiRequest;
import java.util.Map;
import java.util.Set;

/** The router and the requests that most tests of the HTTP API use. */
final class ApiFixtures {
    private ApiFixtures() {}

    /** A router that admits every caller and runs no doctor. */
    static ApiRouter router(AgentControl agent) {
        return new ApiRouter(agent, WebPageFindings.NodeCheck.NONE, new ApiAccess(false), new BrowserGuard(Set.of()));
    }

    /** A GET request without parameters or headers. */
    static ApiRequest get(String path) {
        return new ApiRequest("GET", path, Map.of(), false, false, false);
    }
}
