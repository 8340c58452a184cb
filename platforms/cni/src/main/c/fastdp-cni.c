/*
 * fastdp-cni: the CNI plugin that a container runtime executes on the host, where there may be neither Java nor a C library.
 * It forwards the call to the agent over a Unix socket, and prints the response. It also runs delegated IPAM plugins for the
 * agent, which cannot do so from its own container, and handles DEL and CHECK itself if no agent answers.
 *
 * Request:  "fastdp-cni 1\n", then NAME=VALUE\0 for each variable, \0, and all of the standard input.
 * Response: an exit status and a line feed, then the standard output; or "exec TYPE\n" and the input of a plugin TYPE, whose
 *           exit status and output go into a second request as IPAM_STATUS and IPAM_RESULT; or "undo TYPE\n", the input of a
 *           plugin TYPE to call with DEL, \0, and the standard output of a call that failed.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum {
    INPUT_LIMIT = 4 << 20,
    RESPONSE_LIMIT = 4 << 20,
    RESULT_LIMIT = 1 << 20,
    CONNECT_MILLISECONDS = 800,
    RESPONSE_SECONDS = 60,
    MAX_PLUGINS = 2,
};

/* Error codes of the CNI specification; those from 100 on are specific to this plugin. */
enum { BAD_ENVIRONMENT = 4, IO_FAILED = 5, UNDECODABLE = 6, INVALID_NAMESPACE = 8, TRY_AGAIN = 11, NOT_AVAILABLE = 50, FAILED = 100 };

/* Versions of the specification, the same as in the agent. */
#define NEWEST "1.1.0"
#define SUPPORTED "\"0.1.0\",\"0.2.0\",\"0.3.0\",\"0.3.1\",\"0.4.0\",\"1.0.0\",\"" NEWEST "\""

/* A growing buffer. */
struct bytes {
    char *at;
    size_t length, capacity;
};

static struct bytes config; /* all of the standard input */
static const char *program = ""; /* the name by which this plugin was called */
static long timeout = RESPONSE_SECONDS;

/* Finds a string in the JSON configuration, at the top level or in the given top-level object. Returns NULL if it is missing. */
static const char *config_string(const char *object, const char *name, int *length)
{
    const char *end = config.at + config.length, *key = NULL;
    bool value = false, inside = !object;
    int depth = 0;
    for (const char *at = config.at; at < end; at++) {
        if (*at == '"') {
            const char *text = at + 1;
            for (at++; at < end && *at != '"'; at++)
                at += *at == '\\';
            if (at >= end)
                return NULL;
            *length = (int)(at - text);
            /* The key ends with a quote before the end of the input, so the comparison stays inside. */
            if (value && inside && depth == (object ? 2 : 1) && !strncasecmp(key, name, strlen(name)) && key[strlen(name)] == '"')
                return text;
            key = value ? NULL : text;
            value = false;
        } else if (*at == ':' && key) {
            value = true;
        } else if (!strchr(" \t\r\n", *at)) {
            if (object && depth == 1)
                inside = *at == '{' && value && !strncasecmp(key, object, strlen(object)) && key[strlen(object)] == '"';
            depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
            key = NULL;
            value = false;
        }
    }
    return NULL;
}

/* The version in the configuration; NULL if it is missing or cannot be printed unescaped. */
static const char *cni_version(int *length)
{
    const char *version = config_string(NULL, "cniVersion", length);
    return version && *length > 0 && strspn(version, "0123456789.") == (size_t)*length ? version : NULL;
}

/* Prints an error in the form of the specification, and exits. */
__attribute__((format(printf, 2, 3))) static _Noreturn void fail(int code, const char *format, ...)
{
    char text[1024];
    va_list values;
    va_start(values, format);
    vsnprintf(text, sizeof text, format, values);
    va_end(values);
    int length;
    const char *version = cni_version(&length);
    printf("{");
    if (version)
        printf("\"cniVersion\":\"%.*s\",", length, version);
    printf("\"code\":%d,\"msg\":\"", code);
    for (const char *at = text; *at; at++) {
        if (*at == '"' || *at == '\\')
            putchar('\\');
        putchar(*at >= ' ' && *at <= '~' ? *at : '?');
    }
    puts("\"}");
    exit(1);
}

static void append(struct bytes *to, const void *from, size_t length)
{
    if (length > to->capacity - to->length) {
        size_t capacity = 2 * to->capacity + length;
        char *at = realloc(to->at, capacity);
        if (!at)
            fail(FAILED, "out of memory");
        to->at = at;
        to->capacity = capacity;
    }
    if (length)
        memcpy(to->at + to->length, from, length);
    to->length += length;
}

static void append_variable(struct bytes *to, const char *name, const char *value)
{
    append(to, name, strlen(name));
    append(to, "=", 1);
    append(to, value, strlen(value) + 1);
}

/* Reads once; returns the result of read(). */
static ssize_t read_chunk(int from, struct bytes *into)
{
    static char chunk[1 << 16];
    ssize_t length;
    do
        length = read(from, chunk, sizeof chunk);
    while (length < 0 && errno == EINTR);
    if (length > 0)
        append(into, chunk, (size_t)length);
    return length;
}

static int64_t milliseconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * INT64_C(1000) + now.tv_nsec / 1000000;
}

/* Sends the request, if there is one, and reads to the end of the stream; returns 0, ETIMEDOUT or EMSGSIZE. */
static int exchange(int fd, const struct bytes *request, struct bytes *response, size_t limit)
{
    int64_t end = milliseconds() + timeout * 1000;
    size_t sent = 0;
    bool sending = request != NULL;
    for (int64_t left; (left = end - milliseconds()) > 0;) {
        struct pollfd what = {.fd = fd, .events = (short)(sending ? POLLIN | POLLOUT : POLLIN)};
        if (poll(&what, 1, (int)left) <= 0)
            continue;
        if (sending && what.revents & POLLOUT) {
            ssize_t length = send(fd, request->at + sent, request->length - sent, MSG_DONTWAIT | MSG_NOSIGNAL);
            if (length >= 0)
                sent += (size_t)length;
            else if (errno != EAGAIN && errno != EINTR)
                sending = false; /* the peer has stopped reading, but may have responded */
            if (sent == request->length) {
                shutdown(fd, SHUT_WR);
                sending = false;
            }
        }
        if (what.revents & ~POLLOUT) {
            /* An error also ends the stream: a socket is reset if the peer closes it with unread data. */
            if (read_chunk(fd, response) <= 0)
                return 0;
            if (response->length > limit)
                return EMSGSIZE;
        }
    }
    return ETIMEDOUT;
}

static bool is_ipam_only(void)
{
    return !strcmp(program, "weave-ipam");
}

static bool is_command(const char *command)
{
    const char *given = getenv("CNI_COMMAND");
    return given && !strcmp(given, command);
}

/* Enters the network namespace at this path. Returns 0, ENOENT if there is none, or another error number. */
static int enter_namespace(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return errno == ENOTDIR || errno == ESRCH ? ENOENT : errno;
    int error_number = setns(fd, CLONE_NEWNET) ? errno : 0;
    close(fd);
    /* An unmounted namespace leaves its mount point behind, which is an ordinary file. */
    return error_number == EINVAL ? ENOENT : error_number;
}

/* Whether a link is up, and is the pod's interface. KubeVirt renames that veth and makes it a port of a bridge in the pod. */
static bool is_working_interface(struct nlmsghdr *message, const char *name)
{
    struct ifinfomsg *link = NLMSG_DATA(message);
    bool is_named = false, has_master = false, has_outer_end = false;
    int left = (int)IFLA_PAYLOAD(message);
    for (struct rtattr *at = IFLA_RTA(link); RTA_OK(at, left); at = RTA_NEXT(at, left)) {
        is_named |= at->rta_type == IFLA_IFNAME && !strncmp(RTA_DATA(at), name, RTA_PAYLOAD(at));
        has_master |= at->rta_type == IFLA_MASTER;
        has_outer_end |= at->rta_type == IFLA_LINK_NETNSID;
    }
    return link->ifi_flags & IFF_UP && (is_named || (has_master && has_outer_end));
}

/* Searches the current network namespace for the pod's interface. Returns 0, ENODEV, or another error number. */
static int find_working_interface(const char *name)
{
    struct {
        struct nlmsghdr header;
        struct ifinfomsg link;
    } request = {.header = {.nlmsg_len = sizeof request, .nlmsg_type = RTM_GETLINK, .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP}};
    static _Alignas(struct nlmsghdr) char reply[1 << 16];
    int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    if (kernel < 0 || send(kernel, &request, sizeof request, 0) < 0)
        return errno;
    for (ssize_t left; (left = recv(kernel, reply, sizeof reply, 0)) > 0;) {
        for (struct nlmsghdr *at = (struct nlmsghdr *)reply; NLMSG_OK(at, left); at = NLMSG_NEXT(at, left)) {
            if (at->nlmsg_type == NLMSG_DONE || at->nlmsg_type == NLMSG_ERROR) {
                int error_number = -*(int *)NLMSG_DATA(at);
                return error_number ? error_number : ENODEV;
            }
            if (is_working_interface(at, name))
                return 0;
        }
    }
    return errno;
}

/*
 * Handles a CHECK without an agent. Some runtimes recreate a pod if its CHECK fails, so the agent's absence alone is no failure.
 * But after a reboot, Nomad relies on CHECK to notice that a namespace is empty.
 */
static _Noreturn void check_without_agent(void)
{
    const char *pod = getenv("CNI_NETNS"), *name = getenv("CNI_IFNAME");
    if (is_ipam_only())
        exit(0);
    if (!pod || !*pod || !name || !*name)
        fail(BAD_ENVIRONMENT, "CHECK needs CNI_NETNS and CNI_IFNAME");
    int error_number = enter_namespace(pod);
    if (error_number == ENOENT)
        fail(INVALID_NAMESPACE, "there is no network namespace %s", pod);
    if (!error_number)
        error_number = find_working_interface(name);
    if (error_number == ENODEV)
        fail(FAILED, "interface \"%s\" in %s is missing or down", name, pod);
    if (error_number)
        fail(TRY_AGAIN, "cannot check %s in %s: %s", name, pod, strerror(error_number));
    exit(0);
}

static _Noreturn void unreachable(const char *path, const char *reason)
{
    if (is_command("CHECK"))
        check_without_agent();
    /* STATUS must report "not available" instead of "try again". */
    fail(is_command("STATUS") ? NOT_AVAILABLE : TRY_AGAIN, "fastdp's agent cannot be reached on %s: %s; try again later", path, reason);
}

/* Sends a request to the agent and reads the response. Returns false for a DEL if no agent is listening. */
static bool call_agent(const char *path, const struct bytes *request, struct bytes *response)
{
    struct sockaddr_un agent = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof agent.sun_path)
        fail(BAD_ENVIRONMENT, "FASTDP_CNI_SOCKET is longer than %zu characters", sizeof agent.sun_path - 1);
    memcpy(agent.sun_path, path, strlen(path));
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    /* Limits how long connect() waits for room in the agent's backlog; poll() cannot do that for Unix sockets. */
    struct timeval connect_timeout = {.tv_usec = CONNECT_MILLISECONDS * 1000};
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &connect_timeout, sizeof connect_timeout);
    int failed;
    do
        failed = connect(fd, (struct sockaddr *)&agent, sizeof agent);
    while (failed && errno == EINTR);
    if (failed && is_command("DEL") && (errno == ENOENT || errno == ECONNREFUSED)) {
        close(fd);
        return false;
    }
    if (failed)
        unreachable(path, errno == EAGAIN ? "it does not accept the connection" : strerror(errno));
    response->length = 0;
    int error_number = exchange(fd, request, response, RESPONSE_LIMIT);
    if (error_number == EMSGSIZE)
        fail(FAILED, "fastdp's agent responded with more than %d bytes", RESPONSE_LIMIT);
    if (error_number)
        unreachable(path, "it does not respond");
    if (!response->length || !memchr(response->at, '\n', response->length))
        unreachable(path, "it closed the connection without a response");
    close(fd);
    return true;
}

/* Searches CNI_PATH for a plugin, and writes its path to a buffer of PATH_MAX bytes. */
static bool find_plugin(const char *type, char *file)
{
    const char *folders = getenv("CNI_PATH");
    if (!*type || strchr(type, '/'))
        fail(FAILED, "\"%s\" is not a valid plugin name", type);
    for (const char *at = folders ? folders : ""; *at; at += *at == ':') {
        int length = (int)(strchrnul(at, ':') - at);
        struct stat found;
        if (length && snprintf(file, PATH_MAX, "%.*s/%s", length, at, type) < PATH_MAX && !stat(file, &found) &&
            S_ISREG(found.st_mode))
            return true;
        at += length;
    }
    return false;
}

/* The status of a plugin that is missing or had to be killed. Its output is then the reason. */
enum { NO_RESULT = -2 };

static int plugin_failure(struct bytes *output, const char *format, const char *name, const char *detail)
{
    char text[2 * PATH_MAX];
    snprintf(text, sizeof text, format, name, detail);
    output->length = 0;
    append(output, text, strlen(text));
    return NO_RESULT;
}

/* Runs a plugin in our environment; returns its exit status. */
static int run_plugin(const char *type, const char *input, size_t length, struct bytes *output)
{
    char file[PATH_MAX];
    if (!find_plugin(type, file))
        return plugin_failure(output, "there is no plugin \"%s\" in CNI_PATH (%s)", type,
                              getenv("CNI_PATH") ? getenv("CNI_PATH") : "not set");
    /* The input is a file, so that it need not be written while the output is read. */
    int in = memfd_create("config", MFD_CLOEXEC), out[2];
    for (size_t written = 0; in >= 0 && written < length;) {
        ssize_t more = write(in, input + written, length - written);
        if (more < 0)
            fail(IO_FAILED, "cannot buffer the input of %s: %s", file, strerror(errno));
        written += (size_t)more;
    }
    if (in < 0 || lseek(in, 0, SEEK_SET) || pipe2(out, O_CLOEXEC))
        fail(IO_FAILED, "cannot run %s: %s", file, strerror(errno));
    pid_t child = fork();
    if (child < 0)
        fail(IO_FAILED, "cannot run %s: %s", file, strerror(errno));
    if (!child) {
        signal(SIGPIPE, SIG_DFL);
        dup2(in, STDIN_FILENO);
        dup2(out[1], STDOUT_FILENO);
        execv(file, (char *[]){file, NULL});
        dprintf(STDERR_FILENO, "fastdp-cni: cannot run %s: %s\n", file, strerror(errno));
        _exit(127);
    }
    close(in);
    close(out[1]);
    output->length = 0;
    int error_number = exchange(out[0], NULL, output, RESULT_LIMIT);
    close(out[0]);
    if (error_number)
        kill(child, SIGKILL);
    int status;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        ;
    if (error_number)
        return plugin_failure(output, "%s %s", file,
                              error_number == EMSGSIZE ? "printed more than 1 MiB" : "timed out");
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* Adds the result of a plugin to the next request. */
static void append_result(struct bytes *request, int status, const struct bytes *output)
{
    char number[12];
    snprintf(number, sizeof number, "%d", status);
    append_variable(request, "IPAM_STATUS", number);
    append(request, "IPAM_RESULT=", 12);
    for (size_t i = 0; i < output->length; i++)
        if (output->at[i])
            append(request, output->at + i, 1);
    append(request, "", 1);
}

/* Prints a response and exits with its status. */
static _Noreturn void finish(const char *status, const char *output, size_t length)
{
    size_t digits = strspn(status, "0123456789");
    if (!digits || digits > 3 || status[digits] || atoi(status) > 255)
        fail(FAILED, "the response of fastdp's agent has neither an exit status nor a plugin to run");
    bool written = fwrite(output, 1, length, stdout) == length && !fflush(stdout);
    exit(written ? atoi(status) : 1);
}

/* Calls a plugin with DEL and exits with the failure that made it necessary. The runtime's own DEL calls the plugin again. */
static _Noreturn void undo(const char *type, const char *input, size_t length, struct bytes *output)
{
    const char *end = memchr(input, '\0', length);
    if (!end)
        fail(FAILED, "the response of fastdp's agent lacks the error to report");
    setenv("CNI_COMMAND", "DEL", 1);
    run_plugin(type, input, (size_t)(end - input), output);
    finish("1", end + 1, length - (size_t)(end + 1 - input));
}

/* Removes a link by its name from the current network namespace; returns 0 or an error number. */
static int delete_link(const char *name)
{
    struct {
        struct nlmsghdr header;
        struct ifinfomsg link;
        struct rtattr attribute;
        char name[IFNAMSIZ];
    } request = {
        .header = {.nlmsg_len = sizeof request, .nlmsg_type = RTM_DELLINK, .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK},
        .attribute = {.rta_len = RTA_LENGTH(IFNAMSIZ), .rta_type = IFLA_IFNAME},
    };
    struct {
        struct nlmsghdr header;
        struct nlmsgerr error;
        char rest[sizeof request];
    } reply;
    strncpy(request.name, name, IFNAMSIZ - 1);
    int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    bool answered = kernel >= 0 && send(kernel, &request, sizeof request, 0) == (ssize_t)sizeof request &&
                    recv(kernel, &reply, sizeof reply, 0) >= (ssize_t)NLMSG_LENGTH(sizeof reply.error);
    int error_number = answered ? -reply.error.error : errno;
    close(kernel);
    return error_number;
}

/* Deletes the pod's interface, and with it the veth peer, if its namespace exists. */
static void delete_pod_interface(void)
{
    const char *pod = getenv("CNI_NETNS"), *name = getenv("CNI_IFNAME");
    int own = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    struct stat one, two;
    bool elsewhere = own >= 0 && pod && !fstat(own, &one) && !stat(pod, &two) && one.st_ino != two.st_ino;
    if (!elsewhere || !name || !*name || strlen(name) >= IFNAMSIZ)
        return;
    int error_number = enter_namespace(pod);
    if (!error_number)
        error_number = delete_link(name);
    if (error_number && error_number != ENOENT && error_number != ENODEV)
        fail(TRY_AGAIN, "cannot remove %s from %s: %s", name, pod, strerror(error_number));
    setns(own, CLONE_NEWNET);
    close(own);
}

/* Saves a request for the next agent, in the folder "deleted" beside its socket. */
static void save_for_agent(const char *path, const struct bytes *request)
{
    const char *container = getenv("CNI_CONTAINERID"), *name = getenv("CNI_IFNAME"), *slash = strrchr(path, '/');
    char folder[PATH_MAX], file[PATH_MAX], temporary[PATH_MAX];
    if (!container || !*container || strchr(container, '/') || (name && strchr(name, '/')))
        fail(BAD_ENVIRONMENT, "CNI_CONTAINERID is missing or invalid");
    int length = slash ? (int)(slash - path) : 1;
    snprintf(folder, sizeof folder, "%.*s", length, slash ? path : ".");
    mkdir(folder, 0755);
    bool fits = snprintf(folder, sizeof folder, "%.*s/deleted", length, slash ? path : ".") < PATH_MAX &&
                snprintf(file, sizeof file, "%s/%s:%s:%s", folder, container, name ? name : "", program) < PATH_MAX &&
                snprintf(temporary, sizeof temporary, "%s/.%d", folder, (int)getpid()) < PATH_MAX;
    mkdir(folder, 0700);
    int to = fits ? open(temporary, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600) : -1;
    if (to < 0 || write(to, request->at, request->length) != (ssize_t)request->length || close(to) || rename(temporary, file))
        fail(TRY_AGAIN, "fastdp's agent is down, and the DEL cannot be saved for it in %s: %s", folder, strerror(errno));
}

/*
 * Handles a DEL without an agent, for example after fastdp was removed from a cluster. A runtime repeats a failed DEL each second and
 * keeps the deleted pod until it succeeds. So the pod's interface is removed here, and the next agent, if there is one, does the rest.
 */
static _Noreturn void delete_without_agent(const char *path, struct bytes *request, size_t variables_length)
{
    static struct bytes result;
    int length;
    const char *ipam_type = config_string("ipam", "type", &length);
    if (!is_ipam_only())
        delete_pod_interface();
    request->length = variables_length;
    bool is_delegated = ipam_type && length && strncmp(ipam_type, "weave-ipam\"", 11) && strncmp(ipam_type, "none\"", 5);
    if (!is_ipam_only() && is_delegated) {
        char *type = strndup(ipam_type, (size_t)length);
        int status = type ? run_plugin(type, config.at, config.length, &result) : -1;
        if (status == NO_RESULT)
            fail(FAILED, "%.*s", (int)result.length, result.at);
        if (status)
            finish("1", result.at ? result.at : "", result.length);
        append_result(request, status, &result);
    }
    append(request, "", 1);
    append(request, config.at, config.length);
    save_for_agent(path, request);
    exit(0);
}

/* Answers VERSION without the agent, since a runtime may ask before the agent starts. */
static _Noreturn void print_versions(void)
{
    int length;
    const char *version = cni_version(&length);
    if (!version) {
        version = NEWEST;
        length = sizeof NEWEST - 1;
    }
    printf("{\"cniVersion\":\"%.*s\",\"supportedVersions\":[" SUPPORTED "]}\n", length, version);
    exit(fflush(stdout) ? 1 : 0);
}

int main(int count, char **arguments)
{
    static const char *const passed[] = {"CNI_COMMAND", "CNI_CONTAINERID", "CNI_NETNS", "CNI_IFNAME",
                                         "CNI_ARGS",    "CNI_PATH",        "CNI_NETNS_OVERRIDE", "FASTDP_CNI_TIMEOUT"};
    static struct bytes request, response, result;
    const char *path = getenv("FASTDP_CNI_SOCKET"), *seconds = getenv("FASTDP_CNI_TIMEOUT");
    if (!path || !*path)
        path = "/run/fastdp/cni.sock";
    signal(SIGPIPE, SIG_IGN);

    ssize_t length;
    while ((length = read_chunk(STDIN_FILENO, &config)) > 0)
        if (config.length > INPUT_LIMIT)
            fail(UNDECODABLE, "the configuration is larger than %d bytes", INPUT_LIMIT);
    if (length < 0)
        fail(IO_FAILED, "cannot read the configuration: %s", strerror(errno));
    if (is_command("VERSION"))
        print_versions();
    if (seconds && *seconds && ((timeout = atol(seconds)) < 1 || timeout > 3600))
        fail(BAD_ENVIRONMENT, "FASTDP_CNI_TIMEOUT is not a number of seconds from 1 to 3600");

    append(&request, "fastdp-cni 1\n", 13);
    for (size_t i = 0; i < sizeof passed / sizeof *passed; i++)
        if (getenv(passed[i]))
            append_variable(&request, passed[i], getenv(passed[i]));
    program = count > 0 ? basename(arguments[0]) : "";
    append_variable(&request, "PROGRAM", program);
    size_t variables_length = request.length;
    for (int plugins = 0, status = 0;; plugins++) {
        append(&request, "", 1);
        append(&request, config.at, config.length);
        if (!call_agent(path, &request, &response))
            delete_without_agent(path, &request, variables_length);
        if (status == NO_RESULT) /* reported only now, when the agent has removed the interface */
            fail(FAILED, "%.*s", (int)result.length, result.at);
        char *rest = memchr(response.at, '\n', response.length);
        size_t left = response.length - (size_t)(rest + 1 - response.at);
        *rest++ = '\0';
        if (!strncmp(response.at, "undo ", 5))
            undo(response.at + 5, rest, left, &result);
        if (strncmp(response.at, "exec ", 5))
            finish(response.at, rest, left);
        if (plugins == MAX_PLUGINS)
            fail(FAILED, "fastdp's agent requested more than %d plugins", MAX_PLUGINS);
        status = run_plugin(response.at + 5, rest, left, &result);
        request.length = variables_length;
        append_result(&request, status, &result);
    }
}
