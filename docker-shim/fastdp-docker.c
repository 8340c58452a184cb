/*
 * fastdp-docker: holds the sockets of Docker's network plugin, and passes calls on to the agent. Docker waits half a minute for
 * a socket that refuses connections, and for ever for a silent one; so this process starts before Docker, outlives agents, and
 * answers every call in time. It answers by itself what needs no agent, and what an agent that was away makes good later.
 *
 * usage: fastdp-docker    returns when the sockets listen; a child goes on
 *
 * Request to the agent: "DRIVER METHOD\n" and Docker's JSON. Answer: the JSON for Docker.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { LIMIT = 1 << 20, ANSWER_SECONDS = 8, RELEASE_SECONDS = 2, DRIVERS = 3 };

/* Ours, and those of Weave Net, whose networks go on working. */
static const char *const drivers[DRIVERS] = {"fastdp", "weavemesh", "weave"};

static const char *const folder = "/run/docker/plugins", *const agent = "/run/fastdp/docker.sock";
static char request[LIMIT + 1], answer[LIMIT + 1];
static volatile sig_atomic_t ending;

/* Calls whose answer is the same for all; NULL where the agent is asked, and its absence is no failure. */
static const struct { const char *method, *answer; } known[] = {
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

static void on_signal(int number) { ending = number; }

/* Lets the signal end a call of the system with EINTR. */
static void catch(int number) { sigaction(number, &(struct sigaction){.sa_handler = on_signal}, NULL); }

/* The socket of a driver, or the agent's. */
static struct sockaddr_un address_of(const char *driver)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (driver)
        snprintf(address.sun_path, sizeof address.sun_path, "%s/%s.sock", folder, driver);
    else
        strcpy(address.sun_path, agent);
    return address;
}

static bool send_all(int to, const char *text, size_t length)
{
    for (ssize_t sent; length > 0; text += sent, length -= (size_t)sent)
        if (ending || (sent = send(to, text, length, MSG_NOSIGNAL)) < 0)
            return false;
    return true;
}

/* The agent's answer; NULL if there is none in time. */
static const char *ask(const char *driver, const char *method, const char *body, unsigned seconds)
{
    struct sockaddr_un address = address_of(NULL);
    int connection = socket(AF_UNIX, SOCK_STREAM, 0);
    int head = snprintf(answer, sizeof answer, "%s %s\n", driver, method);
    alarm(seconds);
    if (connect(connection, (struct sockaddr *)&address, sizeof address) || !send_all(connection, answer, (size_t)head) ||
        !send_all(connection, body, strlen(body)) || shutdown(connection, SHUT_WR))
        return NULL;
    size_t length = 0;
    ssize_t got = -1;
    while (!ending && (got = read(connection, answer + length, LIMIT - length)) > 0)
        length += (size_t)got;
    answer[length] = 0;
    return got == 0 && length > 0 ? answer : NULL;
}

static const char *answer_to(const char *driver, const char *method, const char *body)
{
    if (!strcmp(method, "NetworkDriver.GetCapabilities"))
        return strcmp(driver, "weave") ? "{\"Scope\":\"local\",\"ConnectivityScope\":\"global\"}" : "{\"Scope\":\"global\"}";
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (strcmp(method, known[i].method))
            continue;
        if (!known[i].answer)
            ask(driver, method, body, RELEASE_SECONDS);
        return known[i].answer ? known[i].answer : "{}";
    }
    const char *told = ask(driver, method, body, ANSWER_SECONDS);
    if (told)
        return told;
    /* The agent knows by the first words which containers to start. */
    snprintf(answer, sizeof answer,
             "{\"%s\":\"fastdp is not ready: its agent does not %s; see 'systemctl status fastdp'. It starts containers with a "
             "restart policy when it is back\"}",
             strncmp(method, "Ipam", 4) ? "Err" : "Error", ending ? "answer" : "run");
    return answer;
}

/* Reads a request of HTTP, and returns its body; NULL if it is none. */
static const char *read_request(int connection)
{
    for (size_t length = 0; length < LIMIT && !ending;) {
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

static _Noreturn void serve(const char *driver, int connection)
{
    char method[64], head[256];
    catch(SIGALRM);
    alarm(ANSWER_SECONDS);
    const char *body = read_request(connection);
    bool is_call = body && sscanf(request, "POST /%63[A-Za-z.] ", method) == 1;
    const char *json = is_call ? answer_to(driver, method, body) : "{\"Err\":\"this is no call of Docker\"}";
    int length = snprintf(head, sizeof head,
                          "HTTP/1.1 %s\r\nContent-Type: application/vnd.docker.plugins.v1+json\r\nContent-Length: %zu\r\n"
                          "Connection: close\r\n\r\n",
                          is_call ? "200 OK" : "400 Bad Request", strlen(json));
    ending = 0;
    alarm(ANSWER_SECONDS);
    _exit(send_all(connection, head, (size_t)length) && send_all(connection, json, strlen(json)) ? 0 : 1);
}

static void make_folders(void)
{
    char *path = strdup(folder);
    for (char *slash = path; slash; ) {
        if ((slash = strchr(slash + 1, '/')))
            *slash = 0;
        if (mkdir(path, 0700) && errno != EEXIST)
            fail("make", path);
        if (slash)
            *slash = '/';
    }
    free(path);
}

/* Replaces a socket that is left over, or that Weave Net still has: its successor runs here. */
static int listen_for(const char *driver)
{
    struct sockaddr_un address = address_of(driver);
    int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    unlink(address.sun_path);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, SOMAXCONN))
        fail("listen on", address.sun_path);
    return listener;
}

int main(int count, char **words)
{
    if (count != 1) {
        fprintf(stderr, "usage: %s\n", words[0]);
        return 2;
    }
    umask(077);
    make_folders();
    int lock = open(folder, O_RDONLY | O_DIRECTORY);
    if (lock < 0)
        fail("open", folder);
    if (flock(lock, LOCK_EX | LOCK_NB)) {
        fputs("fastdp-docker: another one runs already\n", stderr);
        return 0;
    }
    struct pollfd listeners[DRIVERS];
    for (int i = 0; i < DRIVERS; i++)
        listeners[i] = (struct pollfd){.fd = listen_for(drivers[i]), .events = POLLIN};
    catch(SIGTERM);
    signal(SIGCHLD, SIG_IGN);
    if (daemon(1, 0))
        fail("leave", "the foreground");
    while (!ending) {
        for (int i = poll(listeners, DRIVERS, 1000) > 0 ? 0 : DRIVERS; i < DRIVERS; i++) {
            int connection = listeners[i].revents ? accept(listeners[i].fd, NULL, NULL) : -1;
            if (connection >= 0 && fork() == 0) {
                close(lock);
                for (int each = 0; each < DRIVERS; each++)
                    close(listeners[each].fd);
                serve(drivers[i], connection);
            }
            if (connection >= 0)
                close(connection);
        }
    }
    for (int i = 0; i < DRIVERS; i++) {
        struct sockaddr_un address = address_of(drivers[i]);
        unlink(address.sun_path);
    }
    return 0;
}
