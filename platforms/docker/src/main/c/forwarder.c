/*
 * Forwards DNS queries to the host's name servers while no agent runs, with a process for each query or TCP connection. It never
 * forwards a query that the agent would have answered itself: the host's servers would answer NXDOMAIN, which clients trust and
 * cache, or with the address of another machine.
 */
#define _GNU_SOURCE
#include "forwarder.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

enum { HEADER = 12, MESSAGE_LIMIT = 65535, DNS_PORT = 53, SERVFAIL = 2, NXDOMAIN = 3, REFUSED = 5 };
enum { TYPE_A = 1, TYPE_PTR = 12, TYPE_AAAA = 28, TYPE_ANY = 255 };
enum { MAX_WORKERS = 256, MAX_SERVERS = 8 };

/* A killed agent's sockets may outlive its connection by a moment. A port that is busy for longer belongs to another program. */
enum { BIND_ATTEMPTS = 400, BIND_PAUSE_MICROSECONDS = 5000 };

/* For this long, queries for the agent's names get no answer, so that the client's retry reaches the restarted agent. */
enum { SILENT_SECONDS = 10 };

/* Docker's resolver gives up after 4 s. RFC 7766 lets a server end a connection at any time. */
enum { QUERY_SECONDS = 4, CONNECTION_SECONDS = 30 };

struct message {
    size_t length;
    unsigned char octets[MESSAGE_LIMIT];
};

union server {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

static const struct forwarder_settings *settings;
static struct message query, reply;
static int udp, tcp;

/* The short names and addresses that the agent knew, each between two line feeds. KnownNamesFile.java writes them. */
static const char *const known_names_file = "/run/fastdp/known-names";
static const char *known_names = "";

bool forwarder_parse(const char *line, struct forwarder_settings *into)
{
    char address[INET_ADDRSTRLEN];
    unsigned short port;
    if (sscanf(line, "%15s %hu %255s %16383s %4095[^\n]", address, &port, into->domain, into->clients, into->resolv_conf) != 5)
        return false;
    into->address = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port)};
    return inet_pton(AF_INET, address, &into->address.sin_addr) == 1;
}

static time_t seconds_now(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec;
}

static bool is_client(struct in_addr source)
{
    char text[INET_ADDRSTRLEN];
    unsigned length;
    struct in_addr network;
    for (const char *at = settings->clients, *comma; (comma = strchr(at, ',')); at = comma + 1)
        if (sscanf(at, "%15[0-9.]/%u", text, &length) == 2 && length <= 32 && inet_pton(AF_INET, text, &network) == 1 &&
            (length == 0 || ntohl(source.s_addr ^ network.s_addr) >> (32 - length) == 0))
            return true;
    return false;
}

static void read_known_names(void)
{
    char *text = NULL;
    FILE *file = fopen(known_names_file, "r");
    if (!file)
        return;
    if (getdelim(&text, &(size_t){0}, 0, file) > 0)
        known_names = text;
    fclose(file);
}

static bool is_known(const char *entry)
{
    char line[260];
    snprintf(line, sizeof line, "\n%s\n", entry);
    return strstr(known_names, line) != NULL;
}

/* Whether the name is the reverse lookup of a known address. A container's IPv6 address ends with its IPv4 address. */
static bool is_known_reverse(const char *name)
{
    enum { IPV6_DIGITS_AND_DOTS = 64 };
    unsigned part[8];
    int end = 0;
    if (strlen(name) > IPV6_DIGITS_AND_DOTS && !strcmp(name + IPV6_DIGITS_AND_DOTS, "ip6.arpa.")) {
        for (int i = 0; i < 8; i++)
            if (sscanf(name + 2 * i, "%1x", &part[i]) != 1)
                return false;
        for (int i = 0; i < 4; i++)
            part[i] = part[2 * i] | part[2 * i + 1] << 4;
    } else if (sscanf(name, "%3u.%3u.%3u.%3u.%n", &part[0], &part[1], &part[2], &part[3], &end) != 4 || strcmp(name + end, "in-addr.arpa.")) {
        return false;
    }
    char address[48];
    snprintf(address, sizeof address, "%u.%u.%u.%u", part[3], part[2], part[1], part[0]);
    return is_known(address);
}

/* The question must be well-formed. */
static bool has_single_label(void) { return query.octets[HEADER] && !query.octets[HEADER + 1 + query.octets[HEADER]]; }

/* Whether the agent answered this question outside its domain. The rules are those of AuthoritativeResolver.java. */
static bool is_known_question(const char *name, int type)
{
    if (type == TYPE_PTR)
        return is_known_reverse(name);
    return (has_single_label() || type == TYPE_A || type == TYPE_AAAA || type == TYPE_ANY) && is_known(name);
}

/* The offset at which the query's question ends, or 0 unless it is a query with one question (RFC 1035, 4.1). */
static size_t read_question(bool *is_for_agent)
{
    const unsigned char *octets = query.octets;
    char name[257] = ".";
    size_t at = HEADER, length = 1;
    if (query.length <= HEADER || octets[2] & 0x80 || octets[4] != 0 || octets[5] != 1)
        return 0;
    for (size_t label; (label = octets[at++]) != 0; name[length++] = '.') {
        if (label > 63 || at + label >= query.length || length + label + 1 >= sizeof name)
            return 0;
        while (label-- > 0)
            name[length++] = (char)tolower(octets[at++]);
    }
    if (at + 4 > query.length)
        return 0;
    size_t suffix = strlen(settings->domain);
    bool is_in_domain = length > suffix && name[length - suffix - 1] == '.' && !memcmp(name + length - suffix, settings->domain, suffix);
    *is_for_agent = is_in_domain || is_known_question(name + 1, octets[at] << 8 | octets[at + 1]);
    return at + 4;
}

/* Makes the reply an error that repeats the question. */
static void reply_with_error(size_t question_end, int code)
{
    reply.length = question_end;
    memcpy(reply.octets, query.octets, question_end);
    reply.octets[2] = 0x80 | (query.octets[2] & 0x79);
    reply.octets[3] = (unsigned char)(code == REFUSED ? code : 0x80 | code);
    memset(reply.octets + 6, 0, 6);
}

/* Over TCP, each message has a two-byte length prefix. */
static bool send_message(int to, int type, const struct message *message)
{
    uint16_t length = htons((uint16_t)message->length);
    return (type == SOCK_DGRAM || send(to, &length, sizeof length, MSG_NOSIGNAL | MSG_MORE) == sizeof length) &&
           send(to, message->octets, message->length, MSG_NOSIGNAL) == (ssize_t)message->length;
}

static bool receive_message(int from, int type, struct message *message)
{
    uint16_t length = MESSAGE_LIMIT;
    if (type == SOCK_STREAM && recv(from, &length, sizeof length, MSG_WAITALL) != sizeof length)
        return false;
    ssize_t got = recv(from, message->octets, ntohs(length), MSG_WAITALL);
    message->length = (size_t)got;
    return got >= HEADER && (type == SOCK_DGRAM || got == ntohs(length));
}

static bool parse_server(char *text, union server *server)
{
    *server = (union server){.v4 = {.sin_family = AF_INET, .sin_port = htons(DNS_PORT)}};
    if (inet_pton(AF_INET, text, &server->v4.sin_addr) == 1)
        return server->v4.sin_addr.s_addr != settings->address.sin_addr.s_addr || server->v4.sin_port != settings->address.sin_port;
    *server = (union server){.v6 = {.sin6_family = AF_INET6, .sin6_port = htons(DNS_PORT)}};
    char *zone = strchr(text, '%');
    if (zone) {
        *zone++ = 0;
        server->v6.sin6_scope_id = isdigit((unsigned char)*zone) ? (unsigned)atoi(zone) : if_nametoindex(zone);
    }
    return inet_pton(AF_INET6, text, &server->v6.sin6_addr) == 1;
}

/* The file is read for each query, since DHCP may rewrite it at any time. The forwarder's own address is left out. */
static int read_servers(union server *servers)
{
    char line[512], text[80];
    int count = 0;
    FILE *file = fopen(settings->resolv_conf, "r");
    while (file && count < MAX_SERVERS && fgets(line, sizeof line, file)) {
        const char *start = strncmp(line, "\xef\xbb\xbf", 3) ? line : line + 3;
        count += sscanf(start, " nameserver %79[^ \t\r\n#;]", text) == 1 && parse_server(text, &servers[count]);
    }
    if (file)
        fclose(file);
    return count;
}

/* Queries one server. Returns whether it replied in time with anything but SERVFAIL or REFUSED. */
static bool query_server(const union server *server, int type, time_t seconds)
{
    struct timeval timeout = {.tv_sec = seconds};
    int connection = socket(server->any.sa_family, type, 0);
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    bool answered = !connect(connection, &server->any, sizeof *server) && send_message(connection, type, &query) &&
                    receive_message(connection, type, &reply) && !memcmp(reply.octets, query.octets, 2);
    close(connection);
    int code = reply.octets[3] & 0x0f;
    return answered && code != SERVFAIL && code != REFUSED;
}

/* Tries the servers in order, with a timeout of one second each. The last one gets the remaining time. */
static void forward(size_t question_end, int type)
{
    union server servers[MAX_SERVERS];
    time_t deadline = seconds_now() + QUERY_SECONDS, left;
    bool answered = false;
    for (int i = 0, count = read_servers(servers); !answered && i < count && (left = deadline - seconds_now()) > 0; i++)
        answered = query_server(&servers[i], type, i == count - 1 ? left : 1);
    /* A single label may name a container that the agent did not know yet. */
    if (!answered || (has_single_label() && (reply.octets[3] & 0x0f) == NXDOMAIN))
        reply_with_error(question_end, SERVFAIL);
}

static _Noreturn void serve_connection(int connection, struct in_addr source)
{
    bool is_for_agent;
    size_t question_end;
    close(udp);
    close(tcp);
    alarm(CONNECTION_SECONDS);
    while (receive_message(connection, SOCK_STREAM, &query) && (question_end = read_question(&is_for_agent))) {
        if (!is_client(source) || is_for_agent)
            reply_with_error(question_end, is_for_agent ? SERVFAIL : REFUSED);
        else
            forward(question_end, SOCK_STREAM);
        if (!send_message(connection, SOCK_STREAM, &reply))
            break;
    }
    _exit(0);
}

/* Like fork, but fails while there are too many workers. */
static pid_t start_worker(void)
{
    static int workers;
    while (waitpid(-1, NULL, WNOHANG) > 0)
        workers--;
    pid_t worker = workers < MAX_WORKERS ? fork() : -1;
    workers += worker > 0;
    return worker;
}

static void on_connection(void)
{
    struct sockaddr_in source;
    int connection = accept(tcp, (struct sockaddr *)&source, &(socklen_t){sizeof source});
    if (connection < 0)
        return;
    if (start_worker() == 0)
        serve_connection(connection, source.sin_addr);
    close(connection);
}

static void on_datagram(void)
{
    static time_t silent_until;
    struct sockaddr_in source;
    bool is_for_agent;
    ssize_t got = recvfrom(udp, query.octets, MESSAGE_LIMIT, 0, (struct sockaddr *)&source, &(socklen_t){sizeof source});
    query.length = got > 0 ? (size_t)got : 0;
    size_t question_end = read_question(&is_for_agent);
    if (!question_end)
        return;
    if (is_for_agent && !silent_until)
        silent_until = seconds_now() + SILENT_SECONDS;
    if (is_for_agent && seconds_now() < silent_until)
        return;
    bool is_refused = !is_for_agent && !is_client(source.sin_addr);
    pid_t worker = is_for_agent || is_refused ? -1 : start_worker();
    if (worker > 0)
        return;
    if (worker == 0)
        forward(question_end, SOCK_DGRAM);
    else
        reply_with_error(question_end, is_refused ? REFUSED : SERVFAIL);
    sendto(udp, reply.octets, reply.length, 0, (struct sockaddr *)&source, sizeof source);
    if (worker == 0)
        _exit(0);
}

/* IP_FREEBIND, because Docker creates its bridge only after this process has started. */
static int bind_socket(int type)
{
    int listener = socket(AF_INET, type | SOCK_NONBLOCK, 0), on = 1;
    setsockopt(listener, IPPROTO_IP, IP_FREEBIND, &on, sizeof on);
    if (type == SOCK_STREAM)
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    for (int attempt = 1; bind(listener, (const struct sockaddr *)&settings->address, sizeof settings->address); attempt++) {
        if (errno != EADDRINUSE || attempt == BIND_ATTEMPTS) {
            syslog(errno == EADDRINUSE ? LOG_INFO : LOG_WARNING, "Not forwarding DNS queries: cannot bind %s:%d: %m",
                   inet_ntoa(settings->address.sin_addr), ntohs(settings->address.sin_port));
            _exit(1);
        }
        usleep(BIND_PAUSE_MICROSECONDS);
    }
    return listener;
}

_Noreturn void forwarder_run(const struct forwarder_settings *given)
{
    settings = given;
    signal(SIGCHLD, SIG_DFL);
    signal(SIGTERM, SIG_DFL);
    read_known_names();
    udp = bind_socket(SOCK_DGRAM);
    tcp = bind_socket(SOCK_STREAM);
    if (listen(tcp, SOMAXCONN))
        _exit(1);
    syslog(LOG_INFO, "Forwarding DNS queries on %s:%d until the agent is back", inet_ntoa(settings->address.sin_addr),
           ntohs(settings->address.sin_port));
    for (;;) {
        struct pollfd sockets[] = {{.fd = udp, .events = POLLIN}, {.fd = tcp, .events = POLLIN}};
        poll(sockets, 2, -1);
        if (sockets[0].revents)
            on_datagram();
        if (sockets[1].revents)
            on_connection();
    }
}
