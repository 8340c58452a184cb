/*
 * fastdp-docker: owns the sockets of Docker's network plugin, and forwards calls to the agent. Docker waits 30 seconds for a
 * socket that refuses connections, and forever for one that does not respond. This process therefore starts before Docker,
 * outlives agents, and responds to every call in time. It handles calls with a constant response itself, and acknowledges
 * release calls even without an agent, which later frees what is unused. While no agent is running, it also forwards the DNS
 * queries of containers (standby.c).
 *
 * usage: fastdp-docker                               returns once the sockets are listening, and continues as a daemon
 *        fastdp-docker --forward-dns REGISTRATION    only forwards DNS queries, for the containers that outlive an uninstall
 *
 * Request to the agent: "DRIVER METHOD\n" and Docker's JSON. Response: the JSON for Docker.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "forwarder.h"
#include "standby.h"

enum { LIMIT = 1 << 20, RESPONSE_SECONDS = 8, RELEASE_SECONDS = 2, DRIVERS = 3, RETRY_MICROSECONDS = 50000 };

/* The indexes in sockets, after those of the drivers. */
enum { STANDBY = DRIVERS, STANDBY_AGENT, SOCKETS };

/* fastdp's driver name, and those of Weave Net so that its networks keep working. */
static const char *const drivers[DRIVERS] = {"fastdp", "weavemesh", "weave"};

static const char *const plugin_directory = "/run/docker/plugins", *const agent = "/run/fastdp/docker.sock";
static const char *const standby = "/run/fastdp/standby.sock";
static char request[LIMIT + 1], response[LIMIT + 1];
static volatile sig_atomic_t signalled;
static struct pollfd sockets[SOCKETS];
static int lock;

/* Shared by all calls. Docker may make them sequentially, and should wait once per outage, not once per container. */
static struct {
    /* The deadline until which calls wait for an absent agent; 0 until a call has had to wait. */
    atomic_llong wait_deadline;
    /* Whether a call has timed out and the agent has not responded since. */
    atomic_bool is_unresponsive;
} *outage;

/* Whether the call that this process serves has timed out. */
static bool has_timed_out;

/* Calls with a constant response. NULL marks those that are forwarded to the agent, but succeed without one. */
static const struct { const char *method, *response; } constant_calls[] = {
    {"Plugin.Activate", "{\"Implements\":[\"NetworkDriver\",\"IpamDriver\"]}"},
    {"IpamDriver.GetCapabilities", "{}"},
    {"IpamDriver.GetDefaultAddressSpaces", "{\"LocalDefaultAddressSpace\":\"weavelocal\",\"GlobalDefaultAddressSpace\":\"weaveglobal\"}"},
    {"IpamDriver.ReleasePool", "{}"},
    {"IpamDriver.ReleaseAddress", NULL},
    {"NetworkDriver.AllocateNetwork", "{}"},
    {"NetworkDriver.FreeNetwork", "{}"},
    {"NetworkDriver.DeleteNetwork", "{}"},
    {"NetworkDriver.DiscoverNew", "{}"},
    {"NetworkDriver.DiscoverDelete", "{}"},
    {"NetworkDriver.EndpointOperInfo", "{\"Value\":{}}"},
    {"NetworkDriver.ProgramExternalConnectivity", "{}"},
    {"NetworkDriver.RevokeExternalConnectivity", "{}"},
    {"NetworkDriver.Leave", NULL},
    {"NetworkDriver.DeleteEndpoint", NULL},
};

static _Noreturn void fail(const char *what, const char *path)
{
    fprintf(stderr, "fastdp-docker: cannot %s %s: %s\n", what, path, strerror(errno));
    exit(1);
}

static void on_signal(int number) { signalled = number; }

/* Makes the signal interrupt system calls with EINTR. */
static void catch(int number) { sigaction(number, &(struct sigaction){.sa_handler = on_signal}, NULL); }

static struct sockaddr_un address_of(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    strcpy(address.sun_path, path);
    return address;
}

static struct sockaddr_un listening_address(int index)
{
    struct sockaddr_un address = address_of(standby);
    if (index < DRIVERS)
        snprintf(address.sun_path, sizeof address.sun_path, "%s/%s.sock", plugin_directory, drivers[index]);
    return address;
}

static long long milliseconds_now(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static bool send_all(int to, const char *text, size_t length)
{
    for (ssize_t sent; length > 0; text += sent, length -= (size_t)sent)
        if (signalled || (sent = send(to, text, length, MSG_NOSIGNAL)) < 0)
            return false;
    return true;
}

/* Returns a connection to the agent, or -1. With may_wait, it retries for as long as an agent takes to start. */
static int connect_to_agent(bool may_wait)
{
    struct sockaddr_un address = address_of(agent);
    int connection = socket(AF_UNIX, SOCK_STREAM, 0);
    while (connect(connection, (struct sockaddr *)&address, sizeof address)) {
        if (!may_wait || signalled)
            return -1;
        atomic_compare_exchange_strong(&outage->wait_deadline, &(long long){0}, milliseconds_now() + RESPONSE_SECONDS * 1000);
        long long deadline = outage->wait_deadline;
        if (deadline && milliseconds_now() >= deadline)
            return -1;
        usleep(RETRY_MICROSECONDS);
    }
    return connection;
}

/* Returns the agent's response; NULL if there is none before the alarm. */
static const char *call_agent(int connection, const char *driver, const char *method, const char *body)
{
    int head = snprintf(response, sizeof response, "%s %s\n", driver, method);
    if (connection < 0 || !send_all(connection, response, (size_t)head) || !send_all(connection, body, strlen(body)) ||
        shutdown(connection, SHUT_WR))
        return NULL;
    size_t length = 0;
    ssize_t got = -1;
    while (!signalled && (got = read(connection, response + length, LIMIT - length)) > 0)
        length += (size_t)got;
    response[length] = 0;
    return got == 0 && length > 0 ? response : NULL;
}

static const char *response_to(const char *driver, const char *method, const char *body)
{
    if (!strcmp(method, "NetworkDriver.GetCapabilities"))
        return strcmp(driver, "weave") ? "{\"Scope\":\"local\",\"ConnectivityScope\":\"global\"}" : "{\"Scope\":\"global\"}";
    for (size_t i = 0; i < sizeof constant_calls / sizeof *constant_calls; i++) {
        if (strcmp(method, constant_calls[i].method))
            continue;
        if (constant_calls[i].response)
            return constant_calls[i].response;
        alarm(RELEASE_SECONDS);
        if (!outage->is_unresponsive)
            call_agent(connect_to_agent(false), driver, method, body);
        return "{}";
    }
    alarm(RESPONSE_SECONDS);
    bool is_unresponsive = outage->is_unresponsive;
    int connection = is_unresponsive ? -1 : connect_to_agent(true);
    const char *from_agent = call_agent(connection, driver, method, body);
    if (from_agent)
        return from_agent;
    has_timed_out = connection >= 0 && signalled;
    /*
     * Docker stores this error, and the agent retries the containers whose error has "fastdp is not ready". Avoid the words
     * "is not running", by which the agent recognizes a sidecar that failed to start.
     */
    snprintf(response, sizeof response,
             "{\"%s\":\"fastdp is not ready: its agent %s; see 'systemctl status fastdp'. Containers with a restart policy "
             "will be started when it is back\"}",
             strncmp(method, "Ipam", 4) ? "Err" : "Error", connection < 0 && !is_unresponsive ? "is down" : "does not respond");
    return response;
}

/* Reads an HTTP request and returns its body; NULL if the request is incomplete. */
static const char *read_request(int connection)
{
    for (size_t length = 0; length < LIMIT && !signalled;) {
        ssize_t got = read(connection, request + length, LIMIT - length);
        if (got <= 0)
            break;
        length += (size_t)got;
        const char *body = strstr(request, "\r\n\r\n"), *header = strcasestr(request, "\r\nContent-Length:");
        unsigned long wanted = body && header && header < body ? strtoul(strchr(header, ':') + 1, NULL, 10) : 0;
        if (body && (size_t)(request + length - body - 4) >= wanted)
            return body + 4;
    }
    return NULL;
}

/* Makes other calls fail fast until the agent responds to a no-op probe, or exits. */
static void await_unresponsive_agent(void)
{
    alarm(0);
    signalled = 0;
    signal(SIGTERM, SIG_DFL);
    call_agent(connect_to_agent(false), drivers[0], "NetworkDriver.Leave", "{\"EndpointID\":\"000000000000\"}");
    outage->is_unresponsive = false;
}

static _Noreturn void serve(const char *driver, int connection)
{
    char method[64], head[256];
    /* A restart of the service lets the calls in progress finish. */
    signal(SIGTERM, SIG_IGN);
    signalled = 0;
    catch(SIGALRM);
    alarm(RESPONSE_SECONDS);
    const char *body = read_request(connection);
    bool is_call = body && sscanf(request, "POST /%63[A-Za-z.] ", method) == 1;
    const char *json = is_call ? response_to(driver, method, body) : "{\"Err\":\"not a Docker plugin call\"}";
    int length = snprintf(head, sizeof head,
                          "HTTP/1.1 %s\r\nContent-Type: application/vnd.docker.plugins.v1+json\r\nContent-Length: %zu\r\n"
                          "Connection: close\r\n\r\n",
                          is_call ? "200 OK" : "400 Bad Request", strlen(json));
    bool is_first_timeout = has_timed_out && !atomic_exchange(&outage->is_unresponsive, true);
    signalled = 0;
    alarm(RESPONSE_SECONDS);
    if (send_all(connection, head, (size_t)length))
        send_all(connection, json, strlen(json));
    close(connection);
    if (is_first_timeout)
        await_unresponsive_agent();
    _exit(0);
}

static void make_directories(const char *last)
{
    char *path = strdup(last);
    for (char *slash = path; slash; ) {
        if ((slash = strchr(slash + 1, '/')))
            *slash = 0;
        if (mkdir(path, 0700) && errno != EEXIST)
            fail("create", path);
        if (slash)
            *slash = '/';
    }
    free(path);
}

/* Replaces a stale socket, or one that Weave Net still holds, since fastdp takes over from it. */
static int listen_at(struct sockaddr_un address)
{
    int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    unlink(address.sun_path);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, SOMAXCONN))
        fail("listen on", address.sun_path);
    return listener;
}

static void close_inherited(void)
{
    close(lock);
    for (int i = 0; i < STANDBY_AGENT; i++)
        close(sockets[i].fd);
    close(standby_agent());
}

static void on_call(int driver)
{
    int connection = accept(sockets[driver].fd, NULL, NULL);
    if (connection < 0)
        return;
    if (fork() == 0) {
        close_inherited();
        serve(drivers[driver], connection);
    }
    close(connection);
}

/* Whether an agent has created its socket since the last call. */
static bool has_new_agent(void)
{
    static struct timespec known_time;
    struct stat status;
    if (stat(agent, &status) || (status.st_mtim.tv_sec == known_time.tv_sec && status.st_mtim.tv_nsec == known_time.tv_nsec))
        return false;
    known_time = status.st_mtim;
    return true;
}

static void handle_events(void)
{
    sockets[STANDBY_AGENT] = (struct pollfd){.fd = standby_agent(), .events = POLLIN};
    if (poll(sockets, SOCKETS, 1000) < 0)
        return;
    /* Check this before handling a closed connection: an agent that has already crashed did register. */
    if (has_new_agent()) {
        outage->wait_deadline = 0;
        outage->is_unresponsive = false;
        /* An agent connects before it creates its socket, so its connection is accepted or waiting. */
        if (poll(&sockets[STANDBY], 1, 0) == 0)
            standby_on_new_agent();
    }
    if (sockets[STANDBY_AGENT].revents)
        standby_on_input();
    int connection = sockets[STANDBY].revents ? accept(sockets[STANDBY].fd, NULL, NULL) : -1;
    if (connection >= 0)
        standby_on_connection(connection);
    standby_on_tick();
    for (int i = 0; i < DRIVERS; i++)
        if (sockets[i].revents)
            on_call(i);
}

int main(int count, char **arguments)
{
    static struct forwarder_settings settings;
    if (count == 3 && !strcmp(arguments[1], "--forward-dns") && strlen(arguments[2]) < SETTINGS_LIMIT &&
        forwarder_parse(arguments[2], &settings))
        forwarder_run(&settings);
    if (count != 1) {
        fprintf(stderr, "usage: %s\n", arguments[0]);
        return 2;
    }
    umask(077);
    make_directories(plugin_directory);
    make_directories("/run/fastdp");
    lock = open(plugin_directory, O_RDONLY | O_DIRECTORY);
    if (lock < 0)
        fail("open", plugin_directory);
    if (flock(lock, LOCK_EX | LOCK_NB)) {
        fputs("fastdp-docker: another instance is already running\n", stderr);
        return 0;
    }
    outage = mmap(NULL, sizeof *outage, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (outage == MAP_FAILED)
        fail("allocate", "shared memory");
    has_new_agent(); /* An agent that is already running does not count as new. */
    for (int i = 0; i < STANDBY_AGENT; i++)
        sockets[i] = (struct pollfd){.fd = listen_at(listening_address(i)), .events = POLLIN};
    catch(SIGTERM);
    signal(SIGCHLD, SIG_IGN);
    if (daemon(1, 0))
        fail("leave", "the foreground");
    standby_start(close_inherited);
    while (!signalled)
        handle_events();
    standby_stop();
    for (int i = 0; i < STANDBY_AGENT; i++) {
        struct sockaddr_un address = listening_address(i);
        unlink(address.sun_path);
    }
    return 0;
}
